"""Protect backups from expiry after a sharp drop in the amount of data, and warn about the drop. Does no I/O."""

from __future__ import annotations

from collections.abc import Sequence

from ...host.findings import Finding
from ...redis.backups import Backup
from .listing import filter_usable_backups, find_backups_with_size_drop


def build_restic_keep_options(found: Sequence[Backup]) -> list[str]:
    """Return `restic forget` options that keep the backups from before and after a sharp drop in data size.

    `found` lists all backups. If the operator has accepted a smaller backup as intended, the newest such backup is kept
    too, so that later backups are not reported as data loss.
    """
    protected = find_backups_with_size_drop(found)[1]
    accepted = [each for each in filter_usable_backups(found) if each.accepted][:1]
    required = [each for each in found if each.original_id in protected] + accepted
    return [word for each in required for word in ("--keep-tag", _build_restic_keep_tag(each))]


def _build_restic_keep_tag(backup: Backup) -> str:
    """Return the `restic forget --keep-tag` value that matches one backup.

    restic keeps snapshots by tag, not by ID. It requires all tags of a comma-separated list.
    """
    if backup.parts:
        return f"set={backup.parts[0].set}"
    tags = {"keys": backup.keys, "bytes": backup.bytes, "taken": backup.taken}
    return ",".join(["redis", *(f"{name}={value}" for name, value in tags.items() if value is not None)])


def warn_about_size_drop(deployment: str, backup: Backup | None) -> Finding | None:
    """Return a warning if the backup has far less data than an earlier one."""
    if not backup or not backup.shrunk:
        return None
    return Finding(
        "BACKUP_SHRUNK",
        f"Backup {backup.original_id} has {backup.shrunk}. Data may have been lost, so the earlier backup "
        f"{backup.shrunk.earlier} is kept beyond the retention period",
        "If the data was deleted on purpose, let that backup expire: run cistern.core.redis_backup "
        f"-e cistern_target={deployment} -e cistern_confirm={deployment}",
    ).as_warning()
