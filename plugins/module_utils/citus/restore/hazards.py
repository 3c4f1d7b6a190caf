"""Check each phase of a Citus restore for the risk of data loss. A step is a node's Plan plus "do" (phase) and "host".

A step is a node's Plan with its phase in "do" and its "host".
"""

from ...host.quoting import format_extra_variable
from ...host.safety import HARMLESS, Effect, Hazard, Risk

SPARE_BYTES = 1 << 30


def _find_risks_of_fetching_backup(step, _want, have):
    disk = have["disks"].get(step["host"])
    if not disk:
        return
    if disk["is_mount"]:
        yield Risk(
            f"[RESTORE_DATA_DIR_IS_MOUNT] {disk['data_dir']} on {step['host']} is a mount point and cannot be renamed.",
            "Mount the volume on its parent directory",
        )
    elif disk["free"] < step["bytes"] + SPARE_BYTES:
        yield Risk(
            f"[RESTORE_NO_SPACE] {step['host']} has {disk['free'] >> 20} MiB free next to {disk['data_dir']}, but the "
            f"restore needs {(step['bytes'] + SPARE_BYTES) >> 20} MiB.",
            "Free disk space first",
        )


def _find_risks_of_replacing_data(step, want, have):
    drop = have["shrunk"].get(step["point"])
    if drop and not step["is_resumed"]:
        option = format_extra_variable("citus_restore_to", drop["from"])
        yield Risk(
            f"[RESTORE_BACKUP_SHRUNK] Restore point {step['point']} has {drop['after']} {drop['measure']}, down from "
            f"{drop['before']} in an earlier restore point, so it may have been created after a data loss.",
            f"Restore the last point before the drop with {option} instead.",
            want["database"],
        )


STEP_HAZARDS = {
    "observe": HARMLESS,
    # A full disk would stop the running server.
    "fetch": Hazard(Effect.BLOCKS_WRITES, _find_risks_of_fetching_backup),
    "close": Hazard(Effect.BLOCKS_WRITES, safeguard="Clients are admitted again after success and after a rollback."),
    "replace": Hazard(Effect.DESTROYS_DATA, _find_risks_of_replacing_data, "The previous data directory is kept."),
    "verify": HARMLESS,
    "finish": HARMLESS,
}
