"""Select the backups that `keep` must not expire, and describe a shrunk backup. Pure."""

from .. import shrink
from .listing import filter_usable, find_shrunk


def keep_options(found):
    """Return the options of `restic forget` that protect backups; `found` is the result of listing.list_backups().

    The newest accepted backup stays too. Without it, later backups would count as shrunk again.
    """
    protected = find_shrunk(found)[1]
    accepted = [each for each in filter_usable(found) if each.get("accepted")][:1]
    required = [each for each in found if each["id"] in protected] + accepted
    return [word for each in required for word in ("--keep-tag", _select_by_tags(each))]


def _select_by_tags(backup):
    """restic keeps snapshots by tag, not by ID. It requires all tags of a comma-separated list."""
    if "parts" in backup:
        return f"set={backup['parts'][0]['set']}"
    return ",".join(["redis", *(f"{name}={backup[name]}" for name in ("keys", "bytes", "taken") if name in backup)])


def describe_shrink(deployment, backup):
    """Return a warning if the backup has shrunk, otherwise ''."""
    drop = (backup or {}).get("shrunk")
    if not drop:
        return ""
    return (
        f"[BACKUP_SHRUNK] Backup {backup['id']} has {shrink.describe(drop)}. Backup {drop['from']} does not expire. "
        f"If the deletion was intended, run playbooks/redis_backup.yml -e redis_backup_now={deployment} "
        f"-e cistern_confirm={deployment}"
    )
