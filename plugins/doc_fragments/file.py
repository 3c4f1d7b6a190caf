"""Documentation of the options that describe managed files."""

_FILE = """
      path: {description: Path on the host., type: path, required: true}
      owner: {description: Owner of the file., type: str, required: true}
      group: {description: Group of the file., type: str, required: true}
      mode: {description: Permissions as four octal digits., type: str, required: true}
"""
_TEXT = """
      content: {description: Content of the file., type: str}
      absent: {description: Whether to remove the file., type: bool, default: false}
"""
_SECRET = """
      secret_content: {description: Content that contains a secret. No diff is shown., type: str}
"""
_UNIT = """
      unit: {description: Whether a change requires a restart of the unit., type: bool, default: false}
      manager: {description: Whether a change requires only a daemon-reload., type: bool, default: false}
"""


class ModuleDocFragment:
    # Keep the annotations: ansible-test sanity parses unannotated fragments and cannot evaluate f-strings.
    # A configuration file that contains passwords.
    SECRET_CONF: str = f"""
options:
  conf:
    type: dict
    required: true
    suboptions: {_FILE}
      secret_content: {{description: Content of the file., type: str, required: true}}
"""
    CONF: str = f"""
options:
  conf:
    type: dict
    required: true
    suboptions: {_FILE} {_TEXT}
"""
    BESIDE: str = f"""
options:
  files:
    type: list
    elements: dict
    default: []
    suboptions: {_FILE} {_TEXT} {_SECRET}
"""
    OF_A_UNIT: str = f"""
options:
  files:
    type: list
    elements: dict
    default: []
    suboptions: {_FILE} {_TEXT} {_UNIT}
"""
    OF_AN_INSTANCE: str = f"""
options:
  files:
    type: list
    elements: dict
    default: []
    suboptions: {_FILE} {_TEXT} {_UNIT}
      unless_container: {{description: Whether to omit the file in a container., type: bool, default: false}}
"""
    ANY: str = f"""
options:
  files:
    description: The files to manage. An entry without content is a directory.
    type: list
    elements: dict
    required: true
    suboptions: {_FILE} {_TEXT} {_SECRET}
"""
