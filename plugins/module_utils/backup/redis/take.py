"""The `take` (scheduled) and `now` (manual) operations: back up one Redis instance and delete old backups."""

import json
import time

from ...host import fs
from ...host.codes import strip_error_code
from ...host.findings import Finding
from ...redis import connection, flavors
from ...redis.cluster import slots
from ...redis.connection import redis
from ...redis.job_instance import elect_instance_to_scan, is_reachable
from ..errors import BackupFailed, NotReachable
from ..metrics import find_last_scheduled_time
from . import aof, metrics, rdb, retention, samples, sets, shards
from .keyspace import count_keys
from .listing import ACCEPTED, VERIFIED, filter_usable_backups, list_backups

DUMP, MANIFEST = "dump.rdb", "manifest.json"
SCHEDULED, MANUAL = "scheduled", "manual"
MANUAL_KEEP = ["--keep-within", "7d"]
# Manifest fields that are also stored as snapshot tags, for listings.
TAGS = ("keys", "bytes", "redis", "rdb", "host", "aof_since", "aof_until", "aof_bytes", "set", sets.SLOTS)
# Tags the snapshot that has slot 0. Retention rules count it in place of its whole set.
FIRST = "first"
# How long that shard waits for the other shards before it applies retention.
SET_COMPLETION_TIMEOUT_SECONDS = 1800
# Repeated runs in one schedule interval use the following seconds as their set numbers.
REPEAT_SECONDS = 60


def main(job):
    """Take a backup if this Redis instance is its deployment's or shard's backup source. Always update the metrics."""
    with job.locked():
        start, election = time.time(), None
        try:
            request = job.request() if job.operation == "now" else {}
            set_fields = {"set": _choose_cluster_backup_time(job, request)} if job.has_slots else {}
            election = _elect_backup_source(job)
            job.clean()
            text, latency = (
                _take_backup(job, start, set_fields, job.deployment in request.get("confirm", ()))
                if election.mine
                else (f"[BACKUP_SKIPPED] backup skipped on this instance: {strip_error_code(election.why)}", {})
            )
        except (BackupFailed, OSError, redis.RedisError) as error:
            metrics.record_job_results(
                job, run={"ok": False, "at": start, "reachable": not isinstance(error, NotReachable)}
            )
            raise error if isinstance(error, BackupFailed) else BackupFailed(str(error)) from error
        finally:
            delete_local_copy(job)
        run = {"ok": True, "at": start, "seconds": time.time() - start, "took": election.mine, "reachable": True}
        newest = metrics.record_job_results(job, run={**run, **latency})
    warning = retention.format_size_drop_warning(job.deployment, newest) if election.mine else ""
    return {"text": text, "took": election.mine, "snapshot": newest, "warning": warning}


def _choose_cluster_backup_time(job, request):
    """Return the Unix time that all shards use to mark their snapshots as parts of the same Redis Cluster backup.

    This is the last scheduled backup time, or the time in a manual request.
    """
    wanted = request.get("set") if job.operation == "now" else find_last_scheduled_time(job.schedule, time.time())
    return int(wanted or time.time())


def _find_unused_cluster_backup_id(job, moment):
    """Return an unused ID for a new Redis Cluster backup. IDs are Unix times; this one is at or just after `moment`.

    Reusing the ID of a complete backup would replace that backup's snapshots.
    """
    complete = [
        int(each["id"], 16)
        for each in filter_usable_backups(list_backups(job.restic.snapshots(job.series)))
        if "parts" in each
    ]
    return max((each + 1 for each in complete if moment <= each < moment + REPEAT_SECONDS), default=moment)


def _elect_backup_source(job):
    if job.has_slots:
        return shards.elect_backup_source(job, make_database_connector(job)(0))
    replication = make_database_connector(job)(0).info("replication")
    election = elect_instance_to_scan(replication, job.host, job.nodes)
    if election.mine and election.role == "primary" and job.sentinels:
        # If the first candidate is down, the next one takes the backup.
        reachable = [node for node in job.nodes if node["host"] == job.host or is_reachable(node)]
        election = elect_instance_to_scan(replication, job.host, reachable) if len(reachable) > 1 else election
    if election.mine and election.role == "primary" and job.sentinels:
        # Sentinel would see the SYNC client as a replica and never forget it.
        raise BackupFailed(
            Finding(
                "BACKUP_NO_REPLICA_AVAILABLE",
                f"no replica can take the backup ({strip_error_code(election.why)}). A primary that Sentinel monitors "
                "is never backed up directly",
                "Wait until a replica is in sync",
            )
        )
    return election


def make_database_connector(job):
    """Return a function that takes a Redis database number and returns a client connected to that database."""
    password = job.secret("redis.password").rstrip("\n")

    def open_database(number):
        client = connection.connect_to_first_address(job.addresses, job.port, password, job.user, number, seconds=60)
        if job.has_slots:  # Cluster replicas serve reads only after READONLY.
            client.execute_command("READONLY")
        return client

    return open_database


def _take_backup(job, begun, set_fields, is_accepted):
    if make_database_connector(job)(0).info("persistence").get("loading"):
        raise BackupFailed(Finding("BACKUP_SERVER_LOADING", "the server is still loading its data"))
    tags = [MANUAL if job.operation == "now" else SCHEDULED, *([ACCEPTED] if is_accepted else [])]
    unused = (
        {"set": _find_unused_cluster_backup_id(job, set_fields["set"])}
        if set_fields and job.operation != "now"
        else set_fields
    )
    manifest, snapshot = create_snapshot(job, *tags, **unused)
    text = (
        f"[BACKUP_CREATE] backed up {manifest['keys']} keys of {job.host} ({manifest['role']}), {manifest['bytes']} "
        f"bytes, in {time.time() - begun:.1f} s as {snapshot[:8]}"
    )
    if not job.has_slots:
        _apply_retention(job)
    # The other shards may not join a repeated run, so it must not wait for them.
    elif (
        job.operation != "now"
        and unused == set_fields
        and sets.includes_slot_zero(sets.parse_slot_ranges_from_restic_tag(manifest))
    ):
        text += _apply_cluster_retention(job, manifest["set"])
    return text, {"worst": manifest["latency"]["worst"]}


def create_snapshot(job, *tags, **more):
    """Back up the instance to the repository. Return (manifest, snapshot ID)."""
    open_database = make_database_connector(job)
    client = open_database(0)
    fs.makedirs(job.path("copy"), mode=0o700)
    path = job.path("copy", DUMP)
    rdb.require_free_space(path, client.info("memory")["used_memory"])

    def copy_rdb_and_aof():
        before = count_keys(client)
        drawn = samples.sample_keys(open_database, before)
        at = time.time()
        latency = rdb.download_rdb(job, client, path)
        keys = (before, count_keys(client))
        drawn = samples.select_unchanged_sampled_keys(open_database, drawn)
        return at, keys, drawn, {"latency": latency, **aof.copy_aof(job, job.path("copy"))}

    if job.has_slots:
        (at, keys, drawn, found), shard_fields = shards.copy_shard_and_retry_if_slots_moved(
            job, client, copy_rdb_and_aof
        )
        more.update(shard_fields)
        tags += (FIRST,) if sets.includes_slot_zero(sets.parse_slot_ranges_from_restic_tag(shard_fields)) else ()
    else:
        at, keys, drawn, found = copy_rdb_and_aof()
    manifest = write_manifest(job, client, path, at, keys, drawn, **found, **more)
    return manifest, upload_snapshot(job, manifest, at, *tags)


def _collect_server_metadata(client):
    state, memory, server = client.info("replication"), client.info("memory"), client.info("server")
    return {
        "role": "primary" if state["role"] == "master" else "replica",
        "offset": state.get("slave_repl_offset", state["master_repl_offset"]),
        "redis": flavors.get_server_version(server),
        "memory": memory["used_memory"],
    }


def write_manifest(job, client, path, at, keys, drawn, **more):
    """Write and return the backup's manifest: a JSON file of key counts and value hashes that a test restore checks.

    `keys` has the key counts before and after the RDB download. `drawn` has the hashes of randomly chosen keys that did
    not change during the download.
    """
    manifest = {
        "deployment": job.deployment,
        "host": job.host,
        "at": at,
        "seconds": round(time.time() - at, 1),
        **_collect_server_metadata(client),
        "keyspace": dict(zip(("before", "after"), keys)),
        "sample": samples.serialize_samples(drawn),
        **more,
        **rdb.validate_rdb(path),
    }
    fs.write_text(job.path("copy", MANIFEST), json.dumps(manifest, indent=1), 0o600)
    return manifest


def delete_local_copy(job):
    fs.rmtree(job.path("copy"), ignore_errors=True)


def upload_snapshot(job, manifest, at, *tags):
    """Upload the local backup files with restic and return the snapshot ID.

    Statistics such as key counts are stored as restic tags, so that backups can be listed without downloading them.
    """
    manifest_tags = [f"{name}={manifest[name]}" for name in TAGS if name in manifest]
    databases = "+".join(f"{number}:{keys}" for number, keys in manifest["keyspace"]["after"].items())
    manifest_tags += [f"databases={databases}", f"taken={int(at * 1000)}"]
    words = ["backup", "--host", job.series]
    words += [word for tag in ("redis", *tags, *manifest_tags) for word in ("--tag", tag)]
    when = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(at))
    printed = job.restic.call_json(*words, "--time", when, *sorted(fs.listdir(job.path("copy"))), cwd=job.path("copy"))
    return next(each["snapshot_id"] for each in printed if each.get("message_type") == "summary")


def _apply_retention(job, *tags):
    """Delete old Redis backups according to the deployment's retention rules, whichever host took them.

    Manual backups are kept for a week. These are always kept: the last verified backup, backups taken before a restore,
    and the backups from before and after a sharp drop in data size.
    """
    protected = retention.build_restic_keep_options(list_backups(job.restic.snapshots(job.series)))
    rules = [word for name, count in job.keep.items() for word in (f"--keep-{name}", str(count))]
    for tag, keep, more in ((MANUAL, MANUAL_KEEP, []), (SCHEDULED, rules, ["--prune"])):
        tag_filter = ",".join(("redis", tag, *tags))
        words = ["forget", "--host", job.series, "--tag", tag_filter, "--group-by", "host", "--keep-tag", VERIFIED]
        job.restic.call(*words, *protected, *keep, *more)


def _apply_cluster_retention(job, moment):
    """Wait until all shards have uploaded this cluster backup, then expire old backups.

    Return a warning to append to the job's message, or ''.
    """
    until, name = time.monotonic() + SET_COMPLETION_TIMEOUT_SECONDS, sets.format_cluster_backup_id(moment)
    while True:
        lacks = next(each["lacks"] for each in list_backups(job.restic.snapshots(job.series)) if each["id"] == name)
        if not lacks:
            break
        if time.monotonic() > until:
            return (
                f"; [BACKUP_INCOMPLETE] the backup lacks {slots.format_ranges(lacks)}, so no older backups were deleted"
            )
        time.sleep(5)
    # Retention would otherwise keep an incomplete set as the backup of its hour.
    _delete_incomplete_cluster_backups(job, moment)
    _apply_retention(job, FIRST)
    # Delete the rest of each set whose first snapshot has just expired.
    _delete_incomplete_cluster_backups(job, moment)
    return ""


def _delete_incomplete_cluster_backups(job, moment):
    """Delete older cluster backups that lack the snapshot of at least one shard."""
    gone = [
        name
        for each in list_backups(job.restic.snapshots(job.series))
        if each.get("lacks") and not each["kept"] and int(each["id"], 16) < moment
        for name in each["copies"]
    ]
    if gone:
        job.restic.call("forget", *gone, "--prune")
