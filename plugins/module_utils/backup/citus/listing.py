"""The `list` operation: list the cluster's restore points and each node's backups."""

import contextlib
import json
import os

from ...host import fs
from ..pgbackrest import PgBackRest

# Prefix of the pgBackRest annotations that record restore points.
PREFIX = "point."
# The unit has a private /tmp. The source's configuration file refers to this path.
SOURCE = "/tmp/source"


def main(job):
    with open_repository(job, job.request()) as pgbackrest:
        found = pgbackrest.info()
    return {
        "text": f"[BACKUP_LIST] the backup repository contains {len(list_restore_points(found))} restore points",
        "points": list_restore_points(found),
        "backups": list_backups(found),
    }


@contextlib.contextmanager
def open_repository(job, request):
    """Yield a pgBackRest client for the stanza in request["stanza"], by default this node's stanza.

    To read another cluster's repository, pass its configuration files in request["source"], as {file name: content}.
    They are written to the systemd unit's private /tmp, which is deleted when the unit stops.
    """
    config, source = job.config, request.get("source") or {}
    if source:
        fs.makedirs(SOURCE, mode=0o700)
        for name, text in source.items():
            fs.write_text(os.path.join(SOURCE, name), text, 0o600)
        config = os.path.join(SOURCE, "conf")
    yield PgBackRest(config, request.get("stanza") or job.stanza)


def list_restore_points(found):
    """Return the restore points recorded in the output of `pgbackrest info`, newest first.

    Each has its `name`, its creation time (`at`), the coordinator's stanza (`of`) and each node's WAL position
    (`nodes`).
    """
    records = {
        (stanza, name.removeprefix(PREFIX)): json.loads(value)
        for stanza, each in found.items()
        for backup in each["backup"]
        for name, value in (backup.get("annotation") or {}).items()
        if name.startswith(PREFIX)
    }
    listed = [{"name": name, "of": stanza, **record} for (stanza, name), record in records.items()]
    return sorted(listed, key=lambda each: each["at"], reverse=True)


def list_backups(found):
    """Return each stanza's backups from the output of `pgbackrest info`, oldest first.

    The result is {stanza: [{label, type, at, timeline, lsn, bytes, error}]}.
    `lsn` is the WAL position at which the backup becomes consistent.
    """
    return {
        stanza: [
            {
                "label": backup["label"],
                "type": backup["type"],
                "at": backup["timestamp"]["stop"],
                "timeline": int(backup["archive"]["stop"][:8], 16),
                "lsn": backup["lsn"]["stop"],
                "bytes": backup["info"]["size"],
                # Whether any page had an invalid checksum.
                "error": bool(backup.get("error")),
            }
            for backup in each["backup"]
        ]
        for stanza, each in found.items()
    }
