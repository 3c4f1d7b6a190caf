#!/usr/bin/python
"""Manage systemd units, their files and their users in one module call."""

from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.units.apply import converge
from ..module_utils.units.spec import UnitsSpec

DOCUMENTATION = r"""
module: systemd_units
short_description: Manage systemd units, their files and their users in one module call
description:
  - Writes the files, creates the users defined in C(/etc/sysusers.d), enables and starts the units, and restarts units
    whose files changed after they started. The next run completes an interrupted run.
  - Runs the O(checks) on the new files before replacing any file.
  - The action plugin of the same name renders the templates and calls this module.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment:
  - cistern.core.file
options:
  users: {description: System users that the sysusers.d files define., type: list, elements: str, default: []}
  units:
    description: The units to manage.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the unit., type: str, required: true}
      files: {description: Paths or globs whose change restarts the unit., type: list, elements: str, default: []}
      reloads: {description: Paths whose change reloads the unit., type: list, elements: str, default: []}
      ready: {description: HTTP URL that responds once the unit is ready., type: str, default: ''}
      check_command:
        description: Command that verifies the unit's effect, such as firewall rules. If it fails, the unit is reloaded.
        type: list
        elements: str
        default: []
      absent: {description: Whether to stop and disable the unit., type: bool, default: false}
      unordered_files:
        description: Those of O(units[].files) in which another order of a line's words needs no restart.
        type: list
        elements: str
        default: []
  remove_unlisted:
    description:
      - Path globs. Matching files that are not in O(files) are removed, and their units are stopped.
      - The failed state of these units is reset, and so is that of the services which such timers start.
    type: list
    elements: str
    default: []
  removals:
    description: Services to remove if Cistern has installed them.
    type: list
    elements: dict
    default: []
    suboptions:
      units: {description: Units to stop and disable., type: list, elements: str, required: true}
      paths:
        description: Path globs to remove, in order. Nothing is stopped or removed unless the last path exists.
        type: list
        elements: str
        required: true
  keep_foreign:
    description: Path globs. An unlisted file that matches one and lacks Cistern's header is renamed instead of removed.
    type: list
    elements: str
    default: []
  recreated:
    description: The paths of absent O(files) that a unit writes again when it starts.
    type: list
    elements: str
    default: []
  only_if_exists:
    description: If this path does not exist, Cistern does not manage the units and the module does nothing.
    type: path
  ownership_marker:
    description: A path in O(files). While it does not exist, unmanaged files are backed up before they are replaced.
    type: path
  checks:
    description: Validation commands that must succeed before O(files) are written.
    type: list
    elements: dict
    default: []
    suboptions:
      command:
        description: The command and its arguments. V({root}) is the temporary root directory of the new files.
        type: list
        elements: str
        required: true
      files: {description: Path prefixes of the files to validate., type: list, elements: str, required: true}
  only_sections:
    description:
      - By path in O(files), the names of the sections to change. A section starts with the comment C(# ---- NAME).
      - The rest of that file, and the files that match O(remove_unlisted), stay as they are.
    type: dict
    default: {}
  proxy_trial:
    description:
      - A proxy whose new configuration must reach the servers as well as the running one, before O(files) are written.
      - Check mode skips this test, because the servers have not changed.
    type: dict
  proxy_listeners: {description: A proxy whose ports in use close only with a confirmation., type: dict}
  requires_packages:
    description: Whether to do nothing until all O(packages) are installed.
    type: bool
    default: false
  checks_exporters: {description: Whether to report exporters that any host can reach., type: bool, default: false}
  bus_table: {description: The nftables table of a Cluster bus to report if it is missing., type: str, default: ''}
  packages: {description: Packages to check for., type: list, elements: str, default: []}
  claims: {description: Required ports and other resources. A conflict prevents all changes., type: dict}
"""
EXAMPLES = r"""
- name: Run a timer
  cistern.core.systemd_units:
    files:
      - {template: etc/systemd/system/a.j2, path: /etc/systemd/system/a.service, owner: root, group: root, mode: '0644'}
      - {template: etc/systemd/system/b.j2, path: /etc/systemd/system/a.timer, owner: root, group: root, mode: '0644'}
    units:
      - {name: a.timer, files: [/etc/systemd/system/a.timer]}
"""
RETURN = r"""
steps: {description: "The changes that were made, or would be made in check mode.", type: list, returned: success}
health: {description: Failed units and exposed ports., type: list, returned: when observed}
refused: {description: A message for each conflict with O(claims)., type: list, returned: success}
missing: {description: The O(packages) that are not installed., type: list, returned: success}
versions_unknown_reason:
  description: The reason why check mode cannot determine their versions.
  type: str
  returned: success
"""

OPTIONS = UnitsSpec


def run_trial(spec: UnitsSpec) -> None:
    if spec.proxy_trial:
        from ..module_utils.doctor import proxy_trial  # Loading the Redis code would slow down every other call.

        proxy_trial.refuse_regressions(spec.proxy_trial, spec.files)


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(converge(module.options, module.check_mode, module.begin_changes, run_trial))
    except Refused as error:
        module.fail_json(Finding.from_error("FILE_VALIDATION_FAILED", error).about("Nothing was replaced"))
    except RuntimeError as error:
        module.fail_json(error)


if __name__ == "__main__":
    run_main(main)
