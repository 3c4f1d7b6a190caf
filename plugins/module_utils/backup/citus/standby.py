"""Skip backup jobs on standbys. With high availability, all members of a group have the timers and share one stanza."""

import functools
import os

from ...citus import client
from ...host import fs
from ..errors import BackupFailed
from .retention import REQUIRED_POINTS


def skip_unless_primary(operation):
    """Decorate a backup job's main() so that, with high availability, it runs only on a running primary.

    On any other server, the job does nothing and reports success with `is_skipped`.
    """

    @functools.wraps(operation)
    def run(job):
        reason = _explain_why_not_primary(job) if job.has_ha else ""
        if not reason:
            return operation(job)
        job.request()  # The result must contain the request's ID.
        return {"text": f"[BACKUP_NOT_PRIMARY] skipped, because {reason}", "is_skipped": True}

    return run


def _explain_why_not_primary(job):
    if not fs.exists(os.path.join(job.data_dir, "standby.signal")):
        try:
            with job.database() as connection:
                if not client.fetch_value(connection, "SELECT pg_catalog.pg_is_in_recovery()"):
                    return ""
        except BackupFailed as error:
            # The metrics remain, so that a primary that cannot be queried raises alerts about overdue backups.
            return f"this node's role is unknown: {error}"
    _delete_results_of_former_primary(job)
    return "this node is a standby"


def _delete_results_of_former_primary(job):
    """Delete the backup metrics and job results that this standby recorded while it was the primary."""
    for path in filter(fs.exists, (job.metrics, os.path.join(job.data_dir, REQUIRED_POINTS))):
        fs.unlink(path)
    job.update_state(run={}, check={}, verify={}, point={}, backups=[], reachable=True)
