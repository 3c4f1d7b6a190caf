"""Protect backups from expiry after a sharp drop in the amount of data, and warn about the drop. Does no I/O."""

from .. import shrink
from .listing import filter_usable_backups, find_backups_with_size_drop


def build_restic_keep_options(found):
    """Return `restic forget` options that keep the backups from before and after a sharp drop in data size.

    `found` lists all backups. If the operator has accepted a smaller backup as intended, the newest such backup is kept
    too, so that later backups are not reported as data loss.
    """
    protected = find_backups_with_size_drop(found)[1]
    accepted = [each for each in filter_usable_backups(found) if each.get("accepted")][:1]
    required = [each for each in found if each["id"] in protected] + accepted
    return [word for each in required for word in ("--keep-tag", _build_restic_keep_tag(each))]


def _build_restic_keep_tag(backup):
    """Return the `restic forget --keep-tag` value that matches one backup.

    restic keeps snapshots by tag, not by ID. It requires all tags of a comma-separated list.
    """
    if "parts" in backup:
        return f"set={backup['parts'][0]['set']}"
    return ",".join(["redis", *(f"{name}={backup[name]}" for name in ("keys", "bytes", "taken") if name in backup)])


def format_size_drop_warning(deployment, backup):
    """Return a warning if the backup has far less data than an earlier one, otherwise ''."""
    drop = (backup or {}).get("shrunk")
    if not drop:
        return ""
    return (
        f"[BACKUP_SHRUNK] Backup {backup['id']} has {shrink.describe_size_drop(drop)}. Data may have been lost, so "
        f"the earlier backup {drop['from']} is kept beyond the retention period. If the data was deleted on purpose, "
        f"let that backup expire: run playbooks/redis_backup.yml -e cistern_target={deployment} "
        f"-e cistern_confirm={deployment}"
    )
