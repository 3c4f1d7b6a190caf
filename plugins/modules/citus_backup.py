#!/usr/bin/python
"""Back up a Citus node or create a restore point, using the same systemd unit as the timer."""

from ..module_utils.backup.citus.spec import BackupSpec, CitusBackupResult, PointRequest
from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner

DOCUMENTATION = r"""
module: citus_backup
short_description: Back up a Citus node now, or create a restore point
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Starts the same systemd unit as the backup timer and waits for it to finish. Nodes are backed up one at a time.
  - If O(confirm) names the database, a restore point is accepted as good even if the data has shrunk sharply.
extends_documentation_fragment: [cistern.core.confirm]
author: Cistern (@cistern)
version_added: 1.0.0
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

OPTIONS = BackupSpec
CHECK_MODE_STEPS = {
    "full": "[BACKUP_CREATE] take a full backup of this node",
    "differential": "[BACKUP_CREATE] take a differential backup of this node",
    "point": "[BACKUP_CREATE_RESTORE_POINT] create a restore point on all nodes",
}


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    spec = module.options
    if module.check_mode:
        module.exit_json(changed=True, steps=[CHECK_MODE_STEPS[spec.operation]])
    programs = BackupJobRunner(spec.unit, spec.state, "citus")
    request = (
        PointRequest(spec.name, [target.strip() for target in spec.confirm]) if spec.operation == "point" else None
    )
    try:
        result = programs.run_backup_operation(spec.operation, CitusBackupResult, request)
    except Refused as error:
        problem = Finding.from_error("BACKUP_FAILED", error).about("Backup failed")
        module.fail_json(f"{problem}. See journalctl -u '{spec.unit}@*'", steps=[])
    if result.is_skipped:
        module.fail_json(f"{result.message}. Rerun when the group has a running primary", steps=[])
    if result.warning:
        module.warn(str(result.warning))
    module.exit_json(changed=True, steps=[str(result.message)])


if __name__ == "__main__":
    run_main(main)
