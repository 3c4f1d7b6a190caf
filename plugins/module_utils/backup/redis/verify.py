"""The `verify` operation: load the newest backup into a temporary server and compare it with its manifest."""

import json
import os
import time

from ...host import fs
from ...host.codes import add_context_to_message, strip_error_code
from ...host.findings import Finding
from ...redis.connection import redis
from ...redis.job_instance import elect_instance_to_scan
from ..errors import BackupFailed, Damaged, NotReachable
from . import aof, metrics, rdb, samples, sets, shards, take
from .keyspace import count_keys
from .listing import list_backups, select_backup
from .temporary_server import TemporaryServer

# Each verification reads one of this many parts of the repository.
PARTS = 8
WEEK = 7 * 86400


def main(job):
    """Test-restore the newest backup if this instance is the one chosen to do so, and update the backup metrics."""
    with job.locked():
        start = time.time()
        try:
            job.clean()
            if job.has_slots:
                election, run_verification = (
                    shards.elect_backup_source(job, take.make_database_connector(job)(0)),
                    _verify_shard,
                )
            else:
                election, run_verification = (
                    elect_instance_to_scan(
                        take.make_database_connector(job)(0).info("replication"), job.host, job.nodes
                    ),
                    _verify_newest_backup,
                )
            text = (
                run_verification(job)
                if election.mine
                else f"[BACKUP_SKIPPED] backup verification skipped on this instance: {strip_error_code(election.why)}"
            )
        except (BackupFailed, OSError, redis.RedisError) as error:
            # Only corruption counts as a failed verification. Other errors show in the age of the last success.
            found = {"ok": False, "at": start, "why": str(error)} if isinstance(error, Damaged) else None
            metrics.record_job_results(job, verify=found, run={"reachable": not isinstance(error, NotReachable)})
            raise error if isinstance(error, BackupFailed) else BackupFailed(str(error)) from error
        finally:
            fs.rmtree(job.path("verify"), ignore_errors=True)
        verify = {"ok": True, "at": start, "seconds": time.time() - start} if election.mine else None
        newest = metrics.record_job_results(job, verify=verify, run={"reachable": True})
    return {"text": text, "took": election.mine, "snapshot": newest}


def _verify_newest_backup(job):
    found = job.restic.snapshots(job.series)
    newest = select_backup(list_backups(found), "latest")
    manifest = _verify_snapshot(job, newest)
    _check_repository(job)
    _tag_snapshot_as_verified(job, found, newest["id"])
    return (
        f"[BACKUP_VERIFY] backup {newest['id']} is intact: {manifest['keys']} keys, {len(manifest['sample'])} values "
        "compared"
    )


def _verify_shard(job):
    """Test-restore this shard's part of the newest Redis Cluster backup."""
    newest = select_backup(list_backups(job.restic.snapshots(job.series)), "latest")
    slots = shards.query_shard_members(take.make_database_connector(job)(0)).slots
    own = sets.select_snapshots_for_shard_to_verify(newest, slots)
    manifests = [_verify_snapshot(job, part) for part in own]
    if sets.includes_slot_zero(slots):
        _check_repository(job)
    _tag_shard_snapshots_as_verified(job, newest["id"], own)
    keys, values = sum(each["keys"] for each in manifests), sum(len(each["sample"]) for each in manifests)
    which = "1 shard" if len(own) == 1 else f"{len(own)} shards"
    return (
        f"[BACKUP_VERIFY_SHARD] verified {which} of backup {newest['id']}: {keys} keys, {values} sampled values "
        "compared"
    )


def _verify_snapshot(job, snapshot):
    """Test-restore a restic snapshot in a temporary Redis server, and return the backup's manifest.

    The manifest has the key counts and value hashes recorded at backup time. Raise Damaged if the restored data differs
    from them.
    """
    fs.rmtree(job.path("verify"), ignore_errors=True)
    manifest = download_snapshot(job.restic, snapshot, job.path("verify"))
    with TemporaryServer(job.path("verify"), manifest["memory"], job.modules) as shadow:
        problems = list(find_differences_from_manifest(shadow, manifest))
    if problems:
        raise Damaged(add_context_to_message(f"backup {snapshot['id']}", "; ".join(problems)))
    return manifest


def _check_repository(job):
    part = int(time.time() // WEEK) % PARTS + 1
    job.restic.call("check", f"--read-data-subset={part}/{PARTS}")


def download_snapshot(restic, snapshot, directory):
    """Download a restic snapshot into a directory and return its manifest. Raise Damaged if it is corrupt.

    `snapshot` is an entry of list_backups().
    """
    fs.makedirs(directory, mode=0o700)
    rdb.require_free_space(os.path.join(directory, take.DUMP), snapshot.get("bytes", 0) + snapshot.get("aof_bytes", 0))
    restic.call("restore", snapshot["id"], "--target", directory)
    with fs.open(os.path.join(directory, take.MANIFEST), encoding="utf-8") as file:
        manifest = json.load(file)
    # Check the RDB file first: redis-check-aof reports a newer format as corruption.
    found = rdb.validate_rdb(os.path.join(directory, take.DUMP))
    aof.validate_aof(directory)
    # restic has already verified each block's checksum.
    for name in ("keys", "bytes", "rdb"):
        if found[name] != manifest[name]:
            raise Damaged(
                Finding(
                    "BACKUP_MANIFEST_MISMATCH",
                    f"backup {snapshot['id']} is damaged: the restored RDB file has "
                    f"{found[name]} for the field `{name}`, but the backup's manifest records {manifest[name]}",
                )
            )
    return manifest


def find_differences_from_manifest(shadow, manifest):
    """Yield a message for each difference between the restored data and what the backup's manifest file recorded."""
    loaded, expired = shadow.count_loaded_and_expired_keys()
    if loaded is not None and loaded + expired != manifest["keys"]:
        yield (
            f"[BACKUP_KEY_COUNT_MISMATCH] the test restore loaded {loaded} keys and skipped {expired} expired keys, "
            f"but the backup should have {manifest['keys']} keys in total"
        )
    actual = count_keys(shadow.client(0))
    before, after = manifest["keyspace"]["before"], manifest["keyspace"]["after"]
    for number in sorted({*map(int, before), *map(int, after), *actual}):
        counts = [each.get(str(number), 0) for each in (before, after)]
        # Keys are added and deleted during a backup, and some expire before it is loaded.
        slack = max(counts) // 20 + 100
        if not min(counts) - slack - manifest["expires"] <= actual.get(number, 0) <= max(counts) + slack:
            yield (
                f"[BACKUP_DATABASE_SIZE_MISMATCH] after the test restore, database {number} has "
                f"{actual.get(number, 0)} keys, but it had {' to '.join(map(str, sorted(counts)))} keys during the "
                "backup"
            )
    sampled = samples.deserialize_samples(manifest["sample"])
    now = time.time()
    wrong = {
        (number, key): original
        for (number, key), original in sampled.items()
        if not (original[1] and original[1] < now + 2)
        and not samples.has_same_digest_and_expiry(samples.compute_key_digest(shadow.client(number), key), original)
    }
    if wrong and shadow.version == manifest["redis"]:
        yield (
            f"[BACKUP_VALUE_MISMATCH] {len(wrong)} of {len(sampled)} sampled values differ from the originals: "
            f"{samples.format_example_key_names(wrong)}"
        )


def _tag_snapshot_as_verified(job, snapshots, verified):
    """Tag a restic snapshot as `verified` and untag the others. Failures (append-only repository) are only logged."""
    try:
        _remove_verified_tag(job, [each for each in snapshots if each["short_id"] != verified])
        _add_verified_tag(job, verified)
    except BackupFailed as error:
        print(
            f"[BACKUP_TAG_FAILED] {job.deployment}: the backup passed verification, but cannot be tagged as verified "
            f"in the repository, so other hosts will not see the result: {error}",
            flush=True,
        )


def _tag_shard_snapshots_as_verified(job, name, parts):
    """Tag the shard snapshots of a Redis Cluster backup as verified.

    The previously verified backup keeps its tags until all snapshots of the new backup are tagged.
    """
    try:
        for part in parts:
            _add_verified_tag(job, part["id"])
        # Tagging changed the snapshot IDs.
        found = job.restic.snapshots(job.series)
        now = next(each for each in list_backups(found) if each["id"] == name)
        if now["verified"]:
            own = [part["id"] for part in now["parts"]]
            _remove_verified_tag(job, [each for each in found if each["short_id"] not in own])
    except BackupFailed as error:
        print(f"[BACKUP_TAG_FAILED] {job.deployment}: cannot tag the backup as verified: {error}", flush=True)


def _remove_verified_tag(job, snapshots):
    for each in snapshots:
        if "verified" in (each.get("tags") or []):
            job.restic.call("tag", "--remove", "verified", each["short_id"])


def _add_verified_tag(job, name):
    job.restic.call("tag", "--add", "verified", "--add", f"verified={int(time.time())}", name)
