"""Check whether a backup is safe to restore. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...host.errors import Refused
from ...host.findings import Finding
from ...host.quoting import format_extra_variable
from ...host.safety import Risk
from .observe import Journal
from .spec import RestoreSpec

SAVED_FIRST = "The current data is saved to the repository first."
UNBLOCKED = "Writes are allowed again after success and after a rollback; a rerun finishes an interrupted restore."


def is_resumed(spec: RestoreSpec, journal: Journal | None) -> bool:
    """Whether an interrupted restore of the same backup has already passed the guard."""
    return journal is not None and journal.snapshot in (spec.backup.original_id, spec.backup.id)


def find_risk_of_restoring_much_smaller_backup(spec: RestoreSpec, journal: Journal | None) -> Iterator[Risk]:
    """Yield a risk if the backup to restore is much smaller than an earlier one, which suggests data loss."""
    drop = spec.backup.shrunk
    if drop and not is_resumed(spec, journal):
        when = " at the requested time" if spec.backup.moment else ""
        option = format_extra_variable("redis_restore_to", drop.earlier)
        yield Risk(
            "RESTORE_BACKUP_SHRUNK",
            f"Backup {spec.backup.original_id} has {drop.after} {drop.measure}{when}, down from {drop.before} in an "
            "earlier backup, so it may have been taken after a data loss.",
            f"Restore the last backup before the drop with {option} instead.",
            spec.deployment.name,
        )


def exceeds_maxmemory(memory: float, limit: int) -> bool:
    """Sizes are estimates, and a full server's backup must fit a server of about the same size."""
    return limit > 0 and memory > limit * 1.02


def validate_backup_fits_server(settings: Mapping[str, str], memory: int, databases: int) -> None:
    """Raise Refused if the backup needs more bytes of memory or more databases than the server has."""
    limit = int(settings.get("maxmemory", 0))
    if exceeds_maxmemory(memory, limit):
        raise Refused(
            Finding(
                "RESTORE_EXCEEDS_MAXMEMORY",
                f"the backup needs {memory >> 20} MiB of memory, but maxmemory is {limit >> 20} MiB, so keys would be "
                "evicted or writes rejected; raise maxmemory first, or restore fewer keys",
            )
        )
    available = int(settings.get("databases", 16))
    if databases > available:
        raise Refused(
            Finding(
                "RESTORE_TOO_FEW_DATABASES",
                f"the backup has keys in database {databases - 1}, but an instance has only {available} databases and "
                "would exit while loading the backup; raise the setting `databases` first",
            )
        )
