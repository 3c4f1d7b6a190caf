---
# What the other roles hand over; operators write nothing of it.
argument_specs:
  authority:
    short_description: A CA on the controller, unless there is one
    description:
      - Certificates are signed there, and its key never leaves the controller.
    options:
      certificates_authority: &authority
        description: Where the CA is, the passphrase of its key, and what a new one is called.
        type: dict
        required: true
        options:
          dir: {description: Folder of V(ca.key) and V(ca.crt) on the controller., type: path, required: true}
          certificate: {description: PEM content that replaces V(ca.crt)., type: str, default: ''}
          key: {description: PEM content that replaces V(ca.key) if there is a C(certificate)., type: str, default: '', no_log: true}
          passphrase: {description: Of its key; empty for none., type: str, default: '', no_log: true}
          name: {description: Common name of a new one., type: str}
  certificate:
    short_description: A new key of a server, and a certificate that the CA signs for it
    description:
      - The key is made on the server and stays there.
    options:
      certificates_authority: *authority
      certificates_server:
        description: The server.
        type: dict
        required: true
        options:
          key: {description: Path of its key; the new one lies beside it with C(.new)., type: path, required: true}
          owner: {description: User and group whom the key belongs to., type: str, required: true}
          common_name: {description: Name of the server., type: str, required: true}
          names: {description: Names and addresses by which clients call it., type: list, elements: str, required: true}
          days: {description: For how long the certificate is good., type: int, required: true}
  client:
    short_description: What programs of a machine show to servers
    description:
      - A key and a certificate that is no server's, both put in place.
    options:
      certificates_authority: *authority
      certificates_server:
        description: The programs, in the words of C(certificate), and the path of the certificate.
        type: dict
        required: true
