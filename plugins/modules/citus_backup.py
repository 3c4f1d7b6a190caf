#!/usr/bin/python
"""Back up a Citus node or create a restore point, using the same systemd unit as the timer."""

import os

from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.errors import Refused
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner
from ..module_utils.host.safety import CONFIRM_OPTION

DOCUMENTATION = r"""
module: citus_backup
short_description: Back up a Citus node now, or create a restore point
description:
  - Starts the same systemd unit as the backup timer and waits for it to finish. Nodes are backed up one at a time.
  - If O(confirm) names the database, a restore point is accepted as good even if the data has shrunk sharply.
extends_documentation_fragment: [cistern.core.confirm]
author: Cistern (@cistern)
version_added: 0.1.0
options:
  unit: {description: Name prefix of the node's backup units., type: str, required: true}
  state: {description: State directory of the backup units., type: path, required: true}
  operation: {description: The operation to run., type: str, choices: [full, differential, point], required: true}
  name: {description: Name of the restore point., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Create a restore point before a migration
  cistern.core.citus_backup:
    unit: cistern-citus-backup-citus
    state: /var/lib/cistern/citus-backup/citus
    operation: point
    name: before-migration
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
"""

SPEC = {
    "unit": {"type": "str", "required": True},
    "state": {"type": "path", "required": True},
    "operation": {"type": "str", "choices": ["full", "differential", "point"], "required": True},
    "name": {"type": "str", "default": ""},
    **CONFIRM_OPTION,
}
CHECK_MODE_STEPS = {
    "full": "[BACKUP_CREATE] take a full backup of this node",
    "differential": "[BACKUP_CREATE] take a differential backup of this node",
    "point": "[BACKUP_CREATE_RESTORE_POINT] create a restore point on all nodes",
}


def main():
    os.umask(0o022)  # A stricter inherited umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    if module.check_mode:
        module.exit_json(changed=True, steps=[CHECK_MODE_STEPS[params["operation"]]])
    programs = BackupJobRunner(params["unit"], params["state"], "citus.yml")
    request = {"name": params["name"], "confirm": [target.strip() for target in params["confirm"]]}
    try:
        found = programs.run_backup_operation(
            params["operation"], {key: value for key, value in request.items() if value}
        )
    except Refused as error:
        problem = add_context_to_message("Backup failed", add_default_error_code("[BACKUP_FAILED]", error))
        module.fail_json(msg=f"{problem}. See journalctl -u '{params['unit']}@*'", steps=[])
    if found.get("is_skipped"):
        module.fail_json(msg=f"{found['text']}. Rerun when the group has a running primary", steps=[])
    if found.get("warning"):
        module.warn(found["warning"])
    module.exit_json(changed=True, steps=[found["text"]])


if __name__ == "__main__":
    run_main(main)
