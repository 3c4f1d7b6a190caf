#!/usr/bin/python
"""Take a backup of a Redis deployment now, by the unit that its timer starts."""

import json
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context, with_default
from ansible_collections.cistern.core.plugins.module_utils.host.programs import Programs
from ansible_collections.cistern.core.plugins.module_utils.host.safety import CONFIRM_OPTION

DOCUMENTATION = r"""
module: redis_backup
short_description: Take a backup of a Redis deployment now, by the unit that its timer starts
description:
  - Starts the unit and waits until it has ended. The instance of the deployment that has the turn takes the backup; the
    others say why they do not.
  - If O(confirm) names the deployment, the backup is accepted as good even if the data has shrunk sharply.
extends_documentation_fragment: [cistern.core.confirm]
author: Cistern (@cistern)
version_added: 0.1.0
options:
  unit: {description: The unit., type: str, required: true}
  result: {description: Where the unit leaves what came of it., type: path, required: true}
  moment:
    description: In seconds since the epoch, the same on each host. The shards of a cluster are one backup by it.
    type: int
"""
EXAMPLES = r"""
- name: Take a backup
  cistern.core.redis_backup:
    unit: cistern-redis-backup-redis@now.service
    result: /var/lib/cistern/redis-backup/redis/now.json
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done.", type: list, returned: always}
took: {description: Whether this instance had the turn., type: bool, returned: where it was done}
snapshot:
  description: The newest backup of the repository, with its C(id).
  type: dict
  returned: where it was done
"""

SPEC = {
    "unit": {"type": "str", "required": True},
    "result": {"type": "path", "required": True},
    "moment": {"type": "int"},
    **CONFIRM_OPTION,
}


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    unit, path = module.params["unit"], module.params["result"]
    if module.check_mode:
        module.exit_json(
            changed=True, steps=[f"[BACKUP_CREATE] start {unit}: where the instance has the turn, a backup is taken"]
        )
    before = _read(path)
    request = {"set": module.params["moment"], "confirm": [target.strip() for target in module.params["confirm"]]}
    Programs(unit, os.path.dirname(path)).lay("request.json", json.dumps(request).encode())
    try:
        systemd.do("start", unit, seconds=None)
    except RuntimeError as error:
        found = _read(path)
        text = found["text"] if found != before and "text" in found else str(error)
        problem = with_context("No backup", with_default("[BACKUP_FAILED]", text))
        module.fail_json(msg=f"{problem}. See journalctl -u {unit}", steps=[])
    found = _read(path)
    if found == before:
        module.fail_json(
            msg=f"[BACKUP_JOB_NO_RESULT] No backup: {unit} ended and left no result; see journalctl -u {unit}", steps=[]
        )
    if found.get("warning"):
        module.warn(found["warning"])
    module.exit_json(changed=found["took"], steps=[found["text"]], took=found["took"], snapshot=found["snapshot"])


def _read(path):
    if not os.path.exists(path):
        return {}
    with open(path, encoding="utf-8") as file:
        return json.load(file)


if __name__ == "__main__":
    main()
