#!/usr/bin/python
"""Write a backup from this host's repository to an RDB file."""

from __future__ import annotations

import os
import shutil
from dataclasses import dataclass

from ..module_utils.host import fs
from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.programs import MIN_FREE_BYTES, BackupJobRunner
from ..module_utils.host.records import FilePath
from ..module_utils.redis.backups import MANIFEST, MAX_MANIFEST_BYTES, FetchRequest, FetchResult

DOCUMENTATION = r"""
module: redis_backup_export
short_description: Write a Redis backup from this host's repository to an RDB file
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Verifies the backup in a temporary server first. The file is not encrypted.
  - The role uses it to transfer a backup to the primary when each member has its own repository.
author: Cistern (@cistern)
version_added: 1.0.0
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


@dataclass(frozen=True)
class Options:
    unit: str
    state: FilePath
    backup: str
    dest: FilePath
    recovery_time: int = 0


OPTIONS = Options


def export_backup(options: Options) -> Finding:
    runner, dest = BackupJobRunner(options.unit, options.state), options.dest
    found = runner.run_backup_operation(
        "fetch", FetchResult, FetchRequest(options.backup, moment=options.recovery_time)
    )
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
            fs.open(os.path.join(runner.downloads, MANIFEST), "rb") as manifest,
            fs.open(path, "rb") as source,
            os.fdopen(fs.open_descriptor(dest, os.O_WRONLY | os.O_TRUNC | os.O_NOFOLLOW), "wb") as file,
        ):
            file.write(manifest.read(MAX_MANIFEST_BYTES).replace(b"\n", b"") + b"\n")
            shutil.copyfileobj(source, file)
    finally:
        fs.rmtree(runner.downloads, ignore_errors=True)
    return found.message


def main() -> None:
    module = AnsibleModule(OPTIONS)
    try:
        module.exit_json(changed=True, steps=[str(export_backup(module.options))])
    except (Refused, OSError) as error:
        module.fail_json(Finding.from_error("RESTORE_FAILED", error).about("Nothing was restored"), steps=[])


if __name__ == "__main__":
    run_main(main)
