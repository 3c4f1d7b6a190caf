#!/usr/bin/python
"""Back up a Redis deployment now by starting its backup unit."""

import json
import os

from ..module_utils.host import fs, systemd
from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner
from ..module_utils.host.safety import CONFIRM_OPTION

DOCUMENTATION = r"""
module: redis_backup
short_description: Back up a Redis deployment now
description:
  - Starts the backup unit and waits for it to finish. Only the instance that is selected for backups takes one. The
    others report why they skip it.
  - If O(confirm) names the deployment, the backup is accepted as good even if the data has shrunk sharply.
extends_documentation_fragment: [cistern.core.confirm]
author: Cistern (@cistern)
version_added: 0.1.0
options:
  unit: {description: The systemd unit that takes the backup., type: str, required: true}
  result: {description: The file to which the unit writes its result., type: path, required: true}
  timestamp:
    description: A Unix time that must be the same on all hosts. It groups the shards of a cluster into one backup.
    type: int
"""
EXAMPLES = r"""
- name: Take a backup
  cistern.core.redis_backup:
    unit: cistern-redis-backup-redis@now.service
    result: /var/lib/cistern/redis-backup/redis/now.json
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
performed: {description: Whether this instance took the backup., type: bool, returned: unless in check mode}
snapshot:
  description: The newest backup in the repository, with its C(id).
  type: dict
  returned: unless in check mode
"""

SPEC = {
    "unit": {"type": "str", "required": True},
    "result": {"type": "path", "required": True},
    "timestamp": {"type": "int"},
    **CONFIRM_OPTION,
}


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    unit, path = module.params["unit"], module.params["result"]
    if module.check_mode:
        module.exit_json(
            changed=True,
            steps=[
                f"[BACKUP_CREATE] start {unit}, which takes a backup unless another instance of the deployment is "
                "chosen to take it"
            ],
        )
    before = _read_backup_result_file(path)
    request = {"set": module.params["timestamp"], "confirm": [target.strip() for target in module.params["confirm"]]}
    BackupJobRunner(unit, os.path.dirname(path)).write_file("request.json", json.dumps(request).encode())
    try:
        systemd.run_systemctl("start", unit, seconds=None)
    except RuntimeError as error:
        found = _read_backup_result_file(path)
        text = found["text"] if found != before and "text" in found else str(error)
        problem = add_context_to_message("Backup failed", add_default_error_code("[BACKUP_FAILED]", text))
        module.fail_json(msg=f"{problem}. See journalctl -u {unit}", steps=[])
    found = _read_backup_result_file(path)
    if found == before:
        module.fail_json(
            msg=f"[BACKUP_JOB_NO_RESULT] Backup failed: {unit} exited without writing a result. See journalctl -u "
            f"{unit}",
            steps=[],
        )
    if found.get("warning"):
        module.warn(found["warning"])
    module.exit_json(changed=found["took"], steps=[found["text"]], performed=found["took"], snapshot=found["snapshot"])


def _read_backup_result_file(path):
    if not fs.exists(path):
        return {}
    with fs.open(path, encoding="utf-8") as file:
        return json.load(file)


if __name__ == "__main__":
    run_main(main)
