#!/usr/bin/python
"""Back up a Redis deployment now by starting its backup unit."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field

from ..module_utils.host import records, systemd
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import BackupJobRunner, JobResult, read_result_file
from ..module_utils.host.records import FilePath
from ..module_utils.redis.backups import Backup, TakeRequest, TakeResult

DOCUMENTATION = r"""
module: redis_backup
short_description: Back up a Redis deployment now
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Starts the backup unit and waits for it to finish. Only the instance that is selected for backups takes one. The
    others report why they skip it.
  - If O(confirm) names the deployment, the backup is accepted as good even if the data has shrunk sharply.
extends_documentation_fragment: [cistern.core.confirm]
author: Cistern (@cistern)
version_added: 1.0.0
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
performed: {description: Whether this instance took the backup., type: bool, returned: success}
snapshot:
  description: The newest backup in the repository, with its C(id). Null in check mode.
  type: dict
  returned: success
"""


@dataclass(frozen=True)
class Options:
    unit: str
    result: FilePath
    timestamp: int | None = None
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Result:
    changed: bool
    steps: list[str]
    performed: bool = False
    snapshot: Backup | None = None


OPTIONS = Options


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    unit, path = module.options.unit, module.options.result
    if module.check_mode:
        step = f"start {unit}, which takes a backup unless another instance of the deployment is chosen to take it"
        module.exit_json(Result(True, [str(Finding.step("BACKUP_CREATE", step))]))
    before, failure = read_result_file(path), None
    request = TakeRequest(module.options.timestamp, [target.strip() for target in module.options.confirm])
    BackupJobRunner(unit, os.path.dirname(path)).write_file("request.json", json.dumps(records.dump(request)).encode())
    try:
        systemd.run_systemctl("start", unit, seconds=None)
    except RuntimeError as error:
        failure = Finding.from_error("BACKUP_FAILED", error)
    content = read_result_file(path)
    if not content or content == before:
        failure = failure or Finding("BACKUP_JOB_NO_RESULT", f"{unit} exited without writing a result")
    elif failure:
        failure = records.load(JobResult, content, ignore_unknown=True).message
    if failure:
        module.fail_json(f"{failure.about('Backup failed')}. See journalctl -u {unit}", steps=[])
    found = records.load(TakeResult, content, ignore_unknown=True)
    if found.warning:
        module.warn(str(found.warning))
    # A job that skips the copy still updates its state and metrics, and check mode cannot predict the selection.
    module.exit_json(Result(True, [str(found.message)], found.took, found.snapshot))


if __name__ == "__main__":
    run_main(main)
