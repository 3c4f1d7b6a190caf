"""Documentation of the options that describe managed files: the fields of module_utils.host.files.File."""

_FILE = """
      path: {description: Path on the host., type: path, required: true}
      owner: {description: Owner of the file., type: str, required: true}
      group: {description: Group of the file., type: str, required: true}
      mode: {description: Permissions as four octal digits., type: str, required: true}
      content: {description: Content of the file. An entry without content is a directory., type: str}
      secret_content: {description: Content that contains a secret. It is masked in all output., type: str}
      absent: {description: Whether to remove the file., type: bool, default: false}
      needs_restart: {description: Whether a change requires a restart of the service., type: bool, default: false}
      needs_daemon_reload: {description: Whether a change requires only a daemon-reload., type: bool, default: false}
      unless_container: {description: Whether to omit the file in a container., type: bool, default: false}
      only_if_own: {description: Whether removal requires Cistern's header., type: bool, default: false}
"""


class ModuleDocFragment:
    # Keep the annotations: ansible-test sanity parses unannotated fragments and cannot evaluate f-strings.
    DOCUMENTATION: str = f"""
options:
  files:
    description: The files to manage.
    type: list
    elements: dict
    required: true
    suboptions: {_FILE}
"""
    # A server's main configuration file, and its optional further files. The module describes both options.
    SERVER: str = f"""
options:
  conf:
    type: dict
    required: true
    suboptions: {_FILE}
  files:
    type: list
    elements: dict
    default: []
    suboptions: {_FILE}
"""
