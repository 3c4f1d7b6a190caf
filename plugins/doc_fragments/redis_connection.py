"""Documentation of the options for connecting to a local Redis instance."""


class ModuleDocFragment:
    DOCUMENTATION = """
options:
  addresses: {description: Addresses that the instance listens on., type: list, elements: str, required: true}
  port: {description: Port of the instance., type: int, required: true}
  password: {description: Administrative password of the instance., type: str, required: true}
"""
    # The ACL users to manage.
    USERS = """
options:
  users:
    description:
      - ACL users to manage. Other users whose names start with C(cistern-) are removed.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the user., type: str, required: true}
      rules: {description: "Permissions, in C(ACL SETUSER) syntax.", type: str, required: true}
      path: {description: Password file of a local service. The module generates it., type: path, default: ''}
      digests: {description: SHA-256 password hashes of a user without C(path)., type: list, elements: str, default: []}
      previous: {description: The hash of C(previous_password)., type: str, default: ''}
      rules_by_series: {description: Rules for older Redis series such as C(6.0)., type: dict, default: {}}
      optional_commands: {description: Commands to grant where they exist., type: list, elements: str, default: []}
"""

    SOURCE = r"""
options:
  source:
    description: The external primary of the deployment.
    type: dict
    suboptions:
      host: {description: Its address., type: str, required: true}
      port: {description: Its port., type: int, required: true}
      user: {description: "The ACL user, or empty for C(default).", type: str, required: true}
      secret: {description: "The password, with the prefix C(password:).", type: str, required: true}
      conf_lines: {description: Lines for the redis.conf of the member that replicates it., type: str, required: true}
      ca: {description: "Its CAs in PEM format, or empty without TLS.", type: str, default: ''}
      certificate: {description: Path of the certificate to present to it., type: str, default: ''}
      key: {description: Path of the key of that certificate., type: str, default: ''}
"""
