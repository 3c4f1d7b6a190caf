#!/usr/bin/python
"""Manage systemd units, their files and their users in one module call."""

import os

from ..module_utils.host import facts, files, fs, lock, safety
from ..module_utils.host.claims import conflicts
from ..module_utils.host.claims import observe as claims
from ..module_utils.host.codes import add_context_to_message, insert_after_error_code
from ..module_utils.host.converge import apply_and_verify_steps, make_step_runner
from ..module_utils.host.errors import Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.units import health as units_health
from ..module_utils.units import validate as units_checks
from ..module_utils.units.apply import apply_unit_step
from ..module_utils.units.contract import Want
from ..module_utils.units.observe import read_units_files_and_users
from ..module_utils.units.options import UNITS, parse_desired_state
from ..module_utils.units.plan import STEP_HAZARDS, describe_step, plan_unit_changes, summarize_steps

DOCUMENTATION = r"""
module: systemd_units
short_description: Manage systemd units, their files and their users in one module call
description:
  - Writes the files, creates the users defined in C(/etc/sysusers.d), enables and starts the units, and restarts units
    whose files changed after they started. The next run completes an interrupted run.
  - Runs the O(checks) on the new files before replacing any file.
  - The action plugin of the same name renders the templates and calls this module.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.file.any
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
  remove_unlisted:
    description: Path globs. Matching files that are not in O(files) are removed, and their units are stopped.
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
  requires_packages:
    description: Whether to do nothing until all O(packages) are installed.
    type: bool
    default: false
  checks_exporters: {description: Whether to report exporters that any host can reach., type: bool, default: false}
  packages: {description: Packages to check for., type: list, elements: str, default: []}
  claims: {description: Required ports and other resources. A conflict prevents all changes., type: dict, default: {}}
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
steps: {description: "The changes that were made, or would be made in check mode.", type: list, returned: always}
health: {description: Failed units and exposed exporters., type: list, returned: when observed}
refused: {description: A message for each conflict with O(claims)., type: list, returned: always}
missing: {description: The O(packages) that are not installed., type: list, returned: always}
versions_unknown_reason:
  description: The reason why check mode cannot determine their versions.
  type: str
  returned: always
"""

SPEC = UNITS


def main():
    os.umask(0o022)  # A stricter session umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    want, secret = parse_desired_state(module.params)
    missing = facts.find_missing_packages(want["packages"])
    apt = {"missing": missing, "versions_unknown_reason": facts.explain_unknown_package_versions(missing)}
    refused = conflicts.find_host_resource_conflicts(
        want["claims"], claims.inspect_required_host_resources(want["claims"])
    )
    if (
        refused
        or (want["only_if_exists"] and not fs.exists(want["only_if_exists"]))
        or (want["requires_packages"] and missing)
    ):
        module.exit_json(changed=False, steps=[], refused=refused, **apt)
    have = read_units_files_and_users(want)
    if module.check_mode or not plan_unit_changes(want, have):
        apply_unit_changes_and_exit(module, want, have, secret, apt)
    with lock.hold_machine_lock("units"):
        apply_unit_changes_and_exit(module, want, read_units_files_and_users(want), secret, apt)


def apply_unit_changes_and_exit(module, want: Want, have, secret, apt):
    """Bring the systemd units, their files and their users to the desired state, then exit the module."""
    steps = plan_unit_changes(want, have)
    safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    result = {
        "health": units_health.describe_failed_units(want),
        "steps": summarize_steps(steps),
        "diff": [
            files.build_file_diff(step["file"], have["files"][step["path"]])
            for step in steps
            if is_non_secret_file_write(step, secret)
        ],
        **apt,
        "refused": [],
    }
    try:
        units_checks.validate_files_before_install(
            units_checks.select_validation_commands(want, steps), want["files"], module.check_mode
        )
    except Refused as error:
        module.fail_json(
            msg=add_context_to_message("Nothing was replaced", error), **{**result, "steps": [], "diff": []}
        )
    # Skip each `check_command` during verification: newly loaded state may still await confirmation.
    loaded = want.copy()
    loaded["units"] = [{**unit, "check_command": []} for unit in want["units"]]
    try:
        apply_and_verify_steps(
            module,
            steps,
            make_step_runner(apply_unit_step, describe_step),
            lambda: plan_unit_changes(loaded, read_units_files_and_users(loaded)),
            describe_step,
            result,
        )
    except RuntimeError as error:
        module.fail_json(msg=insert_after_error_code("Failed to", error), steps=result["steps"], **apt)
    result["health"] += units_health.describe_exposed_exporters(want)
    module.exit_json(changed=bool(steps), **result)


def is_non_secret_file_write(step, secret):
    return step["do"] == "write" and step["path"] not in secret


if __name__ == "__main__":
    run_main(main)
