"""Delete a Citus node's old backups, but keep those that the cluster's required restore points depend on.

The newest restore point is required, and so is the last one before a sharp drop in database size.
pgBackRest counts each node's backups separately, but a restore needs all nodes. The coordinator therefore publishes the
required restore points in its data directory. Workers read them over SQL, because they may not share its repository.
"""

import contextlib
import json
import os

from ...citus import client
from ...host import fs
from .. import shrink
from . import listing, nodes
from .base_backup import find_base_backup, find_restore_points_after_size_drop

REQUIRED_POINTS = "cistern_required_points.json"


def write_restore_points_to_keep(job):
    """Write the list of restore points that must stay restorable to a file in the coordinator's data directory.

    Return None, unless the database was much smaller at the newest restore point than at an earlier one. In that case,
    return both sizes as {measure, before, after, from}, where `from` names the earlier restore point.
    """
    listed = [each for each in listing.list_restore_points(job.pgbackrest.info()) if each["of"] == job.stanza]
    unlisted = [{"name": name, **record} for name, record in job.load_state().get("points", {}).items()]
    points = sorted([*listed, *unlisted], key=lambda each: each["at"], reverse=True)
    if not points:
        return None
    shrunk, protected = find_restore_points_after_size_drop(points)
    required = [each for each in points if each["name"] in protected or each in (points[0], *listed[:1])]
    fs.write_text(os.path.join(job.data_dir, REQUIRED_POINTS), json.dumps(required), 0o600, durable=True)
    return shrunk.get(points[0]["name"])


def format_size_drop_warning(job, name, drop):
    return (
        f"[BACKUP_SHRUNK] Restore point {name} has {shrink.describe_size_drop(drop)}. Data may have been lost, so "
        f"backups and WAL from restore point {drop['from']} onwards are kept beyond the retention period. If the data "
        "was deleted on purpose, let these backups expire: run playbooks/citus_backup.yml "
        f"-e cistern_target={job.deployment} -e cistern_confirm={job.deployment}"
    )


def expire_old_backups(job):
    """Delete this node's old backups with `pgbackrest expire`, and return ''.

    If the coordinator has not yet listed the restore points to keep, delete nothing and return a warning.
    """
    required = _read_restore_points_to_keep(job)
    if not required:
        return (
            "[BACKUP_EXPIRY_DEFERRED] old backups are not deleted until the coordinator has published the list of "
            "restore points to keep"
        )
    backups = listing.list_backups(job.pgbackrest.info()).get(job.stanza, [])
    job.pgbackrest.call("expire", *build_retention_options(job.keep, backups, required, job.stanza))
    return ""


def build_retention_options(keep, backups, required, stanza):
    """Return pgBackRest retention options that keep enough backups to recover to each restore point in `required`.

    `keep` is the configured minimum number of backups, as {full, differential}. `backups` lists the existing backups,
    oldest first.
    """
    full, differential = int(keep["full"]), int(keep.get("differential", 0))
    for point in required:
        for node in point["nodes"].values():
            # A reinstalled node repeats timelines and LSNs, so prefer backups that clearly precede the point.
            earlier = [each for each in backups if each["at"] <= point["at"]]
            base = find_base_backup(node, earlier, point["at"]) or find_base_backup(node, backups, point["at"])
            if base and node[0] == stanza:
                later = backups[backups.index(base) + 1 :]
                full = max(full, 1 + sum(each["type"] == "full" for each in later))
                # pgBackRest counts full backups as differential ones too.
                differential = differential and max(differential, 1 + len(later))
    return [f"--repo1-retention-full={full}", *([f"--repo1-retention-diff={differential}"] if differential else [])]


def _read_restore_points_to_keep(job):
    with job.database() as local:
        try:
            with contextlib.closing(nodes.connect_to_coordinator(job, local)) as coordinator:
                return json.loads(
                    client.fetch_value(coordinator, "SELECT pg_catalog.pg_read_file(%s)", [REQUIRED_POINTS])
                )
        except client.Error:
            return []
