"""`fetch`: restore this node to a restore point, into a folder beside its data, and prove what is there.

What is asked for stands in a file that root leaves in the state folder, and which is gone once it was read:
{folder, tablespaces, point, timeline, label, stanza, group, addresses, and the `source` of another repository}.
"""

import contextlib
import os
import shutil

from ...citus import client
from ..errors import BackupFailed
from .listing import repository
from .trial import Trial


def main(job):
    # a backup that is being taken does not keep a restore waiting
    with job.locked("restore.lock"):
        request = job.request()
        if not request:
            raise BackupFailed("[RESTORE_REQUEST_MISSING] nothing is asked for: another run took the request")
        with repository(job, request) as pgbackrest:
            found = restored(job, pgbackrest, request)
    rows = sum(found["tables"].values())
    return {
        "text": f"[RESTORE_FETCH] {request['point']} is restored: {len(found['tables'])} tables, {rows} rows",
        **found,
    }


def restored(job, pgbackrest, request):
    """Restore into the folder, and return what Trial.count() found there. Without a point, to the end of the backup."""
    folder, point = request["folder"], request["point"]
    options = [f"--pg1-path={folder}", f"--set={request['label']}", f"--tablespace-map-all={request['tablespaces']}"]
    options += ["--target-action=promote"]
    options += [f"--type={'name' if point else 'immediate'}"]
    options += [f"--target={point}", f"--target-timeline={request['timeline']}"] if point else []
    options += ["--delta"] if _goes_on(folder) else []
    pgbackrest.call("restore", *options)
    try:
        with Trial(folder, job.binaries, job.path("trial"), job.deployment) as trial:
            found = trial.count()
            _compare(found, request.get("group"))
            if "addresses" in request:
                trial.settle(request["addresses"])
    except (client.Error, client.Absent) as error:
        raise BackupFailed(f"[RESTORE_QUERY_FAILED] the restored server: {client.sentence(error)}") from error
    return found


def _compare(found, group):
    if group not in (None, found["group"]):
        raise BackupFailed(
            f"[RESTORE_WRONG_NODE_GROUP] what was restored is node group {found['group']}, and this is to be {group}"
        )
    if found["missing"]:
        several = ", ".join(found["missing"][:5])
        raise BackupFailed(
            f"[BACKUP_SHARDS_MISSING] the backup lacks {len(found['missing'])} shards of this node, such as {several}"
        )


def _goes_on(folder):
    """Whether a folder has the data of a restore that was killed; what is less than that is thrown away."""
    has = set(os.listdir(folder))
    if has & {"backup.manifest", "PG_VERSION"}:
        # the server that ran there was killed with the run
        with contextlib.suppress(FileNotFoundError):
            os.unlink(os.path.join(folder, "postmaster.pid"))
        return True
    for name in has:
        path = os.path.join(folder, name)
        (shutil.rmtree if os.path.isdir(path) and not os.path.islink(path) else os.unlink)(path)
    return False
