"""`list`: the restore points of the cluster, and the backups of its nodes that lead to them."""

import contextlib
import json
import os

from ...host import atomic
from ..pgbackrest import PgBackRest

# Of the annotations that record restore points.
PREFIX = "point."
# A unit has a /tmp of its own. The settings name the other files there.
SOURCE = "/tmp/source"


def main(job):
    with repository(job, job.request()) as pgbackrest:
        found = pgbackrest.info()
    return {
        "text": f"[BACKUP_LIST] {len(points(found))} restore points",
        "points": points(found),
        "backups": backups(found),
    }


@contextlib.contextmanager
def repository(job, request):
    """Give pgBackRest with the stanza that a request means, of the node's own repository or of another cluster's.

    That has its settings and files in `source`, {name: text}; here they lie where nobody else sees them, and are gone
    with the unit.
    """
    config, source = job.config, request.get("source") or {}
    if source:
        os.makedirs(SOURCE, mode=0o700, exist_ok=True)
        for name, text in source.items():
            atomic.write(os.path.join(SOURCE, name), text, 0o600)
        config = os.path.join(SOURCE, "conf")
    yield PgBackRest(config, request.get("stanza") or job.stanza)


def points(found):
    """Return [{name, at, of, nodes}], the newest first: `of` is the coordinator's stanza; nodes as in point.make()."""
    noted = {
        (stanza, name.removeprefix(PREFIX)): json.loads(value)
        for stanza, each in found.items()
        for backup in each["backup"]
        for name, value in (backup.get("annotation") or {}).items()
        if name.startswith(PREFIX)
    }
    listed = [{"name": name, "of": stanza, **record} for (stanza, name), record in noted.items()]
    return sorted(listed, key=lambda each: each["at"], reverse=True)


def backups(found):
    """Return {stanza: [{label, type, at, timeline, lsn, bytes, error}]}, the newest last; consistent from `lsn` on."""
    return {
        stanza: [
            {
                "label": backup["label"],
                "type": backup["type"],
                "at": backup["timestamp"]["stop"],
                "timeline": int(backup["archive"]["stop"][:8], 16),
                "lsn": backup["lsn"]["stop"],
                "bytes": backup["info"]["size"],
                # pages whose checksum was wrong
                "error": bool(backup.get("error")),
            }
            for backup in each["backup"]
        ]
        for stanza, each in found.items()
    }
