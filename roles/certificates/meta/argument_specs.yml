---
# The other roles set these variables. Operators do not.
argument_specs:
  authority:
    short_description: Create a certificate authority (CA) on the controller
    description:
      - Certificates are signed on the controller, and the CA's key never leaves it.
    options:
      certificates_authority: &authority
        description:
          - The CA's location, its passphrase, and the name for a new CA.
          - B(Operation argument:) applies to one run.
        type: dict
        required: true
        options:
          dir: {description: Directory of V(ca.key) and V(ca.crt) on the controller., type: path, required: true}
          certificate: {description: PEM content that replaces V(ca.crt)., type: str, default: ''}
          key: {description: PEM content that replaces V(ca.key) if there is a C(certificate)., type: str, default: '', no_log: true}
          passphrase: {description: Passphrase of the key. Empty if it has none., type: str, default: '', no_log: true}
          name: {description: Common name of a new CA., type: str}
  certificate:
    short_description: Generate a server key and sign a certificate for it
    description:
      - The key is generated on the server and never leaves it.
    options:
      certificates_authority: *authority
      certificates_server:
        description:
          - The server that needs the certificate.
          - B(Operation argument:) applies to one run.
        type: dict
        required: true
        options:
          key: {description: Path of the key. The new key is created with the suffix C(.new)., type: path, required: true}
          owner: {description: User and group that own the key., type: str, required: true}
          common_name: {description: Common name of the certificate., type: str, required: true}
          names: {description: Host names and IP addresses that clients connect to., type: list, elements: str, required: true}
          days: {description: Validity in days. The CA's expiry limits it., type: int, required: true}
  client:
    short_description: Issue and install a client certificate for mTLS
    description:
      - Generates a key, signs a certificate that is valid only for client authentication, and installs both.
    options:
      certificates_authority: *authority
      certificates_server:
        description:
          - The same keys as for the entry point C(certificate), plus C(certificate), the path to install it at.
          - B(Operation argument:) applies to one run.
        type: dict
        required: true
