"""Declare which steps of a Redis restore can lose data or block writes. For Redis Cluster, see shards/plan.py."""

from ...host.quoting import format_extra_variable
from ...host.safety import HARMLESS, Effect, Hazard, Risk

SAVED_FIRST = "The current data is saved to the repository first."
UNBLOCKED = "Writes are allowed again after success and after a rollback; a rerun finishes an interrupted restore."


def find_risk_of_restoring_much_smaller_backup(deployment, snapshot, journal):
    """Yield a risk if the backup to restore is much smaller than an earlier one, which suggests data loss.

    The check is skipped when resuming an interrupted restore of the same backup.
    """
    drop = snapshot.get("shrunk")
    if drop and (journal or {}).get("snapshot") != snapshot["id"]:
        when = " at the requested time" if snapshot.get("moment") else ""
        option = format_extra_variable("redis_restore_to", drop["from"])
        yield Risk(
            f"[RESTORE_BACKUP_SHRUNK] Backup {snapshot['id']} has {drop['after']} {drop['measure']}{when}, down from "
            f"{drop['before']} in an earlier backup, so it may have been taken after a data loss.",
            f"Restore the last backup before the drop with {option} instead.",
            deployment,
        )


def _find_risks_of_loading_backup(_step, want, have):
    return find_risk_of_restoring_much_smaller_backup(want["deployment"]["name"], want["snapshot"], have["journal"])


STEP_HAZARDS = {
    "fetch": HARMLESS,
    "hold": Hazard(Effect.BLOCKS_WRITES, safeguard="Failover is resumed after success and after a rollback."),
    "close": Hazard(Effect.BLOCKS_WRITES, safeguard=UNBLOCKED),
    "save": HARMLESS,
    "load": Hazard(Effect.DESTROYS_DATA, _find_risks_of_loading_backup, SAVED_FIRST),
    "follow": HARMLESS,
    "compare": HARMLESS,
    "open": HARMLESS,
    "release": HARMLESS,
}
