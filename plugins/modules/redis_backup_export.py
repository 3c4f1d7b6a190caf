#!/usr/bin/python
"""Write a backup from this host's repository to an RDB file."""

import os
import shutil

from ..module_utils.host import fs
from ..module_utils.host.codes import add_context_to_message, add_default_error_code
from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import MIN_FREE_BYTES, BackupJobRunner

DOCUMENTATION = r"""
module: redis_backup_export
short_description: Write a Redis backup from this host's repository to an RDB file
description:
  - Verifies the backup in a temporary server first. The file is not encrypted.
  - The role uses it to transfer a backup to the primary when each member has its own repository.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  unit: {description: "Name of the instance's backup units, without the operation.", type: str, required: true}
  state: {description: The state directory of the backup units., type: path, required: true}
  backup: {description: The ID of the backup., type: str, required: true}
  recovery_time: {description: "A Unix time at which to cut the AOF, or 0 to use the snapshot.", type: int, default: 0}
  dest: {description: An existing file to overwrite. It keeps its owner and mode., type: path, required: true}
"""
EXAMPLES = r"""
- name: Export a backup
  cistern.core.redis_backup_export:
    unit: cistern-redis-backup-redis
    state: /var/lib/cistern/redis-backup/redis
    backup: 3810fb4c
    dest: "{{ temporary_file.path }}"
"""
RETURN = r"""
steps: {description: The steps that were applied., type: list, returned: always}
"""

SPEC = {
    "unit": {"type": "str", "required": True},
    "state": {"type": "path", "required": True},
    "backup": {"type": "str", "required": True},
    "recovery_time": {"type": "int", "default": 0},
    "dest": {"type": "path", "required": True},
}


def export_backup(params):
    request, dest = {"from": params["backup"], "moment": params["recovery_time"]}, params["dest"]
    runner = BackupJobRunner(params["unit"], params["state"])
    found = runner.run_backup_operation("fetch", request)
    try:
        path = os.path.join(runner.downloads, "dump.rdb")
        free, needed = fs.read_free_bytes(dest), fs.stat(path).st_size + MIN_FREE_BYTES
        if free < needed:
            raise Refused(
                Finding(
                    "BACKUP_NO_SPACE",
                    f"{os.path.dirname(dest)} has {free >> 20} MiB free, but the export needs "
                    f"{needed >> 20} MiB; free disk space first",
                )
            )
        # With O_CREAT, fs.protected_regular would deny root another user's file in /var/tmp.
        with (
            fs.open(path, "rb") as source,
            os.fdopen(fs.open_descriptor(dest, os.O_WRONLY | os.O_TRUNC | os.O_NOFOLLOW), "wb") as file,
        ):
            shutil.copyfileobj(source, file)
    finally:
        fs.rmtree(runner.downloads, ignore_errors=True)
    return found["text"]


def main():
    os.umask(0o022)
    module = AnsibleModule(argument_spec=SPEC)
    try:
        module.exit_json(changed=True, steps=[export_backup(module.params)])
    except (Refused, OSError) as error:
        module.fail_json(
            msg=add_context_to_message("Nothing was restored", add_default_error_code("[RESTORE_FAILED]", error)),
            steps=[],
        )


if __name__ == "__main__":
    run_main(main)
