"""`fetch`: bring a backup to this machine and prove that it is whole, for a restore that follows.

What is asked for stands in a file that root leaves in the state folder, and which is gone once it was read.
"""

import os
import shutil

from ...host.codes import with_context
from ..errors import BackupFailed, Damaged
from ..moments import clock
from . import aof, rdb
from .listing import chosen, listed
from .shadow import Shadow
from .take import DUMP
from .verify import differences, restored

FOLDER = "restore"


def main(job):
    with job.locked():
        request = job.request()
        restic, series = job.source(request)
        found, moment = chosen(listed(restic.snapshots(series)), request["from"]), request.get("moment")
        if "part" in request:
            found = _part(found, request["part"])
        folder = job.path(FOLDER)
        shutil.rmtree(folder, ignore_errors=True)
        try:
            manifest = restored(restic, found, folder)
            with Shadow(folder, manifest["memory"]) as shadow:
                problems = list(differences(shadow, manifest))
            if problems:
                raise Damaged(with_context(f"backup {found['id']}", "; ".join(problems)))
            if moment:
                manifest = _as_of(folder, manifest, moment)
        except BaseException:
            shutil.rmtree(folder, ignore_errors=True)
            raise
    of = clock(moment or found["at"])
    text = f"[RESTORE_FETCH] backup {found['id']} of {of} is here and whole: {manifest['keys']} keys"
    more = {"databases": [int(number) for number in manifest["keyspace"]["after"]], "keys": manifest["keys"]}
    more.update(redis=manifest["redis"], memory=manifest["memory"])
    return {"text": text, "folder": folder, "snapshot": found, **more}


def _part(found, was):
    """Return the copy of a shard by the id that it had at first: a tag that is added meanwhile makes another one."""
    [part] = [each for each in found["parts"] if each["was"] == was] or [None]
    if part is None:
        raise BackupFailed(f"[BACKUP_SHARD_COPY_MISSING] backup {found['id']} has no copy {was} any more")
    return part


def _as_of(folder, manifest, moment):
    """Make the RDB file that of a moment: the append-only file is cut there, loaded, and written as a snapshot."""
    name = aof.cut(folder, moment)
    os.unlink(os.path.join(folder, DUMP))
    with Shadow(folder, manifest["memory"], (aof.FOLDER, name)) as shadow:
        shadow.client(0).save()
        memory = shadow.client(0).info("memory")["used_memory"]
    shutil.rmtree(os.path.join(folder, aof.FOLDER), ignore_errors=True)
    return {**manifest, "memory": memory, **rdb.check(os.path.join(folder, DUMP))}
