#!/usr/bin/python
"""Run one phase of a restore on a Citus node, so that all nodes advance together."""

import os

from ..module_utils.citus import client
from ..module_utils.citus.restore import journal
from ..module_utils.citus.restore.apply import Restore
from ..module_utils.citus.restore.describe import PHASES, describe_phase
from ..module_utils.citus.restore.disk import read_free_space_and_mount_status
from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.errors import Failed, Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner

DOCUMENTATION = r"""
module: citus_restore
short_description: Run one phase of a restore on a Citus node
description:
  - All nodes are restored to the same restore point. Clients are unaffected until every node has fetched and verified
    its data in a separate directory. The previous data is kept.
  - Errors are returned in C(problem), so that the play can roll back all nodes before it fails.
  - The action plugin of the same name renders the files.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  phase:
    description:
      - V(observe) reports the progress of any restore, and the available restore points.
      - V(fetch) restores into a separate directory, V(close) stops the server, V(replace) starts it with the restored
        data, V(verify) tests the cluster on the coordinator, and V(finish) admits clients or rolls back.
    type: str
    choices: [observe, fetch, close, replace, verify, finish]
    required: true
  node:
    description: The node's C(version), C(cluster), C(data_dir), C(port), C(database) and application C(roles).
    type: dict
    required: true
  password: {description: The application password to set before admitting clients., type: str, default: ''}
  unit: {description: Name prefix of the node's backup units., type: str, required: true}
  state: {description: State directory of the backup units., type: path, required: true}
  plan: {description: The restore plan for this node., type: dict, default: {}}
  source: {description: Configuration files of another cluster's repository by name., type: dict, default: {}}
  hba: {description: The C(open) and C(closed) versions of C(pg_hba.conf)., type: dict, default: {}}
  problems: {description: "Earlier errors. If any, V(finish) rolls back.", type: list, elements: str, default: []}
"""
EXAMPLES = r"""
- name: List the restore points
  cistern.core.citus_restore:
    phase: observe
    node:
      version: '15'
      cluster: citus
      data_dir: /var/lib/postgresql/15/citus
      port: 5432
      database: chat
      roles: [chat_app, chat_app_b]
    unit: cistern-citus-backup-citus
    state: /var/lib/cistern/citus-backup/citus
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
notes: {description: Row counts and the location of the previous data., type: list, returned: when taken}
problem: {description: The error if the phase failed. Otherwise empty., type: str, returned: always}
journal: {description: Progress of the restore on this node., type: dict, returned: always}
points: {description: "Restore points, the newest first.", type: list, returned: when observed}
backups: {description: "The backups of each node, by its stanza.", type: dict, returned: when observed}
disk: {description: "C(data_dir), C(is_mount) and the C(free) bytes next to it.", type: dict, returned: when observed}
repository_error: {description: The error if the repository is unavailable., type: str, returned: when observed}
"""

SPEC = {
    "phase": {"type": "str", "choices": list(PHASES), "required": True},
    "node": {"type": "dict", "required": True},
    "password": {"type": "str", "default": "", "no_log": True},
    "unit": {"type": "str", "required": True},
    "state": {"type": "path", "required": True},
    "plan": {"type": "dict", "default": {}},
    "source": {"type": "dict", "default": {}, "no_log": True},
    "hba": {"type": "dict", "default": {}},
    "problems": {"type": "list", "elements": "str", "default": []},
}
ERRORS = (Refused, Failed, RuntimeError, OSError, client.Error, client.Absent)


def read_restore_state(params, programs):
    """Return the node's restore progress, free disk space, restore points and backups.

    A repository error is returned in `repository_error`.
    """
    found = {"journal": journal.read_journal(params["state"]), "points": [], "backups": {}, "repository_error": ""}
    found["disk"] = read_free_space_and_mount_status(params["node"]["data_dir"])
    try:
        listed = programs.run_backup_operation("list", {"source": params["source"]})
    except Refused as error:
        return {**found, "repository_error": str(error)}
    return {**found, "points": listed["points"], "backups": listed["backups"]}


def run_restore_phase(params, programs):
    """Run one phase of the restore on this node. Return (step messages, notes, error message or "")."""
    restore, phase = Restore(params["node"], programs, params["plan"], params["hba"]), params["phase"]
    if phase == "finish" and params["problems"]:
        if params["plan"].get("admits_clients"):
            problems = "; ".join(params["problems"])
            raise Failed(
                f"{problems}. [RESTORE_ROLLBACK_REFUSED] Cannot roll back because other nodes already admit clients"
            )
        restore.roll_back()
        return ["[RESTORE_ROLL_BACK] roll back to the state before the restore"], [], ""
    steps = [describe_phase(phase, params["node"], params["plan"])]
    if phase == "verify":
        return steps, [], "; ".join(restore.verify_restored_cluster())
    given = {"fetch": ["source"], "finish": ["password"]}.get(phase, [])
    notes = getattr(restore, phase)(*[params[name] for name in given])
    return steps, notes or [], ""


def main():
    os.umask(0o022)  # A stricter inherited umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    programs = BackupJobRunner(params["unit"], params["state"], "citus.yml")
    result: dict = {"steps": [], "problem": ""}
    try:
        if params["phase"] == "observe":
            module.exit_json(changed=False, **result, **read_restore_state(params, programs))
        if module.check_mode:
            steps = [] if params["problems"] else [describe_phase(params["phase"], params["node"], params["plan"])]
            module.exit_json(changed=bool(steps), steps=steps, problem="", journal={})
        result["steps"], result["notes"], result["problem"] = run_restore_phase(params, programs)
    except ERRORS as error:
        reason = client.format_error(error) if isinstance(error, client.Error) else error
        result["problem"] = add_default_error_code("[RESTORE_FAILED]", reason)
        if params["phase"] == "observe":
            module.fail_json(msg=add_context_to_message("Nothing was changed", result["problem"]), steps=[])
        if params["phase"] == "finish":
            module.fail_json(
                msg=f"{result['problem']}. [RESTORE_INCOMPLETE] Rerun the playbook to resume", changed=True, steps=[]
            )
    # A phase that failed may have stopped the server or moved its data.
    module.exit_json(changed=True, journal=journal.read_journal(params["state"]), **result)


if __name__ == "__main__":
    run_main(main)
