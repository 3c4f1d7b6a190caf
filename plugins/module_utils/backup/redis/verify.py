"""The `verify` operation: load the newest backup into a temporary server and compare it with its manifest.

A host without memory for a second copy of the data checks only the files.
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterable, Iterator
from dataclasses import replace

from ...host import activity, fs
from ...host.findings import Finding
from ...redis.backups import Backup, TakeResult
from ...redis.connection import redis
from ...redis.job_instance import select_job_instance
from ...redis.library_client import query_info
from ..errors import BackupFailed, Damaged, NotReachable
from ..restic import Restic, Snapshot
from . import aof, metrics, rdb, samples, sets, shards, take
from .job import Job, Verification
from .listing import VERIFIED, list_backups, read_backups, select_backup
from .manifest import DUMP, Manifest, read_manifest
from .temporary_server import MemoryLow, TemporaryServer, require_memory

# Each verification reads one of this many parts of the repository.
PARTS = 8
WEEK = 7 * 86400


def main(job: Job) -> TakeResult:
    """Test-restore the newest backup if this instance is the one chosen to do so, and update the backup metrics."""
    config = job.config
    with job.locked():
        start, run = time.time(), job.load_state().run
        try:
            job.clean()
            if config.has_slots:
                source = shards.select_backup_source(job, job.connect())
            else:
                replication = query_info(job.connect(), "replication")
                is_cut_off = rdb.is_cut_off(config, replication)
                source = select_job_instance(replication, config.host, config.nodes, is_cut_off=is_cut_off)
            if source.is_selected:
                message = _verify_shard(job) if config.has_slots else _verify_newest_backup(job)
            else:
                message = Finding.step(
                    "BACKUP_SKIPPED", f"backup verification skipped on this instance: {source.reason}"
                )
        except (BackupFailed, OSError, redis.RedisError) as error:
            # Only corruption counts as a failed verification. Other errors show in the age of the last success.
            failure = Verification(ok=False, at=start, error=str(error)) if isinstance(error, Damaged) else None
            metrics.record_job_results(job, replace(run, reachable=not isinstance(error, NotReachable)), failure)
            if isinstance(error, BackupFailed):
                raise
            raise BackupFailed(Finding.from_error("BACKUP_FAILED", error)) from error
        finally:
            fs.rmtree(job.path("verify"), ignore_errors=True)
        success = Verification(ok=True, at=start, seconds=time.time() - start) if source.is_selected else None
        newest = metrics.record_job_results(job, replace(run, reachable=True), success)
    return TakeResult(message, None, source.is_selected, newest)


def _verify_newest_backup(job: Job) -> Finding:
    found = job.restic.snapshots(job.config.series)
    newest = select_backup(list_backups(found), "latest")
    manifest, shortage = _verify_snapshot(job, newest)
    _check_repository(job)
    _tag_snapshot_as_verified(job, found, newest.id)
    subject = f"backup {newest.original_id}"
    if shortage:
        return _describe_file_check(subject, manifest.keys, shortage)
    return Finding.step(
        "BACKUP_VERIFY",
        f"{subject} passed a test restore: {manifest.keys} keys, {len(manifest.sample)} values compared",
    )


def _verify_shard(job: Job) -> Finding:
    """Test-restore this shard's part of the newest Redis Cluster backup."""
    newest = select_backup(read_backups(job), "latest")
    slots = shards.query_own_slots(job.connect())
    own = sets.select_snapshots_for_shard_to_verify(newest, slots)
    results = [_verify_snapshot(job, part) for part in own]
    manifests = [manifest for manifest, _shortage in results]
    if sets.includes_slot_zero(slots):
        _check_repository(job)
    _tag_shard_snapshots_as_verified(job, newest.id, own)
    keys, values = sum(each.keys for each in manifests), sum(len(each.sample) for each in manifests)
    which = "1 shard" if len(own) == 1 else f"{len(own)} shards"
    if shortage := next((text for _manifest, text in results if text), ""):
        return _describe_file_check(f"{which} of backup {newest.id}", keys, shortage)
    return Finding.step(
        "BACKUP_VERIFY_SHARD", f"verified {which} of backup {newest.id}: {keys} keys, {values} sampled values compared"
    )


def _describe_file_check(subject: str, keys: int, shortage: str) -> Finding:
    return Finding.step(
        "BACKUP_VERIFY_FILE",
        f"{subject} passed a file check (checksum, structure, {keys} keys). No test restore was made: {shortage}",
    )


def _verify_snapshot(job: Job, snapshot: Backup) -> tuple[Manifest, str]:
    """Test-restore a restic snapshot. Return its manifest, and the reason if only its files were checked.

    The manifest has the key counts and value hashes recorded at backup time. Raise Damaged if the restored data differs
    from them.
    """
    fs.rmtree(job.path("verify"), ignore_errors=True)
    download_snapshot(job.restic, snapshot, job.path("verify"))
    manifest, _file = check_files(snapshot, job.path("verify"))
    try:
        require_match_with_manifest(job, snapshot, job.path("verify"), manifest)
    except MemoryLow as error:
        return manifest, error.args[0].problem
    return manifest, ""


def require_match_with_manifest(job: Job, snapshot: Backup, directory: str, manifest: Manifest) -> None:
    """Load a downloaded backup into a temporary server, and raise Damaged if its data differs from its manifest."""
    # Leave a margin for the running server, which may fork meanwhile.
    require_memory(manifest.memory * 5 // 4)
    with TemporaryServer(directory, manifest.memory, job.config.modules) as shadow:
        problems = list(find_differences_from_manifest(shadow, manifest))
    if problems:
        raise Damaged(Finding.from_error("BACKUP_FAILED", Damaged(*problems)).about(f"backup {snapshot.original_id}"))


def _check_repository(job: Job) -> None:
    part = int(time.time() // WEEK) % PARTS + 1
    job.restic.call("check", f"--read-data-subset={part}/{PARTS}")


def download_snapshot(restic: Restic, snapshot: Backup, directory: str) -> None:
    fs.makedirs(directory, mode=0o700)
    size = (snapshot.bytes or 0) + (snapshot.aof_bytes or 0)
    rdb.require_free_space(os.path.join(directory, DUMP), size)
    # restic allocates a file before it downloads the content, so the file's size is no measure.
    with activity.phase("", activity.measure_programs("downloading", "wchar", size)):
        restic.call("restore", snapshot.id, "--target", directory)


def check_files(snapshot: Backup, directory: str) -> tuple[Manifest, rdb.RdbFile]:
    """Check a downloaded backup without loading it, and describe it. Raise Damaged if it is corrupt."""
    # Check the RDB file first: redis-check-aof reports a newer format as corruption.
    found = rdb.validate_rdb(os.path.join(directory, DUMP))
    aof.validate_aof(directory)
    manifest = read_manifest(directory)
    # restic has already verified each block's checksum.
    pairs = {
        "keys": (found.keys, manifest.keys),
        "bytes": (found.size, manifest.bytes),
        "rdb": (found.version, manifest.rdb),
    }
    for name, (actual, recorded) in pairs.items():
        if actual != recorded:
            raise Damaged(
                Finding(
                    "BACKUP_MANIFEST_MISMATCH",
                    f"backup {snapshot.original_id} is damaged: the restored RDB file has "
                    f"{actual} for the field `{name}`, but the backup's manifest records {recorded}",
                    "See docs/alerts/RedisBackupVerificationFailed.md",
                )
            )
    return manifest, found


def find_differences_from_manifest(shadow: TemporaryServer, manifest: Manifest) -> Iterator[Finding]:
    """Yield a finding for each difference between the restored data and what the backup's manifest file recorded."""
    loaded, expired = shadow.count_loaded_and_expired_keys()
    if loaded is not None and loaded + expired != manifest.keys:
        yield (
            Finding(
                "BACKUP_KEY_COUNT_MISMATCH",
                f"the test restore loaded {loaded} keys and skipped {expired} expired keys, "
                f"but the backup should have {manifest.keys} keys in total",
            )
        )
    actual = take.count_keys(shadow.client(0))
    before, after = manifest.keyspace.before, manifest.keyspace.after
    for number in sorted({*before, *after, *actual}):
        counts = [each.get(number, 0) for each in (before, after)]
        # Keys are added and deleted during a backup, and some expire before it is loaded.
        slack = max(counts) // 20 + 100
        if not min(counts) - slack - manifest.expires <= actual.get(number, 0) <= max(counts) + slack:
            yield (
                Finding(
                    "BACKUP_DATABASE_SIZE_MISMATCH",
                    f"after the test restore, database {number} has "
                    f"{actual.get(number, 0)} keys, but it had {' to '.join(map(str, sorted(counts)))} keys during the "
                    "backup",
                )
            )
    sampled = samples.deserialize_samples(manifest.sample)
    now = time.time()
    wrong = {
        (number, key): original
        for (number, key), original in sampled.items()
        if not (original.expiry and original.expiry < now + 2)
        and not samples.has_same_digest_and_expiry(samples.compute_key_digest(shadow.client(number), key), original)
    }
    if wrong and shadow.version == manifest.redis:
        yield (
            Finding("BACKUP_VALUE_MISMATCH", f"{len(wrong)} of {len(sampled)} sampled values differ from the originals")
        )


def _tag_snapshot_as_verified(job: Job, snapshots: Iterable[Snapshot], verified: str) -> None:
    """Tag a restic snapshot as `verified` and untag the others. Failures (append-only repository) are only logged."""
    try:
        _remove_verified_tag(job, [each for each in snapshots if each.short_id != verified])
        _add_verified_tag(job, verified)
    except BackupFailed as error:
        print(
            Finding(
                "BACKUP_TAG_FAILED",
                "the backup passed verification, but cannot be tagged as verified in the repository, so other hosts "
                f"will not see the result: {error}",
                subject=job.config.deployment,
            ),
            flush=True,
        )


def _tag_shard_snapshots_as_verified(job: Job, name: str, parts: Iterable[Backup]) -> None:
    """Tag the shard snapshots of a Redis Cluster backup as verified.

    The previously verified backup keeps its tags until all snapshots of the new backup are tagged.
    """
    try:
        for part in parts:
            _add_verified_tag(job, part.id)
        # Tagging changed the snapshot IDs.
        found = job.restic.snapshots(job.config.series)
        now = next(each for each in list_backups(found) if each.id == name)
        if now.verified:
            own = [part.id for part in now.parts]
            _remove_verified_tag(job, [each for each in found if each.short_id not in own])
    except BackupFailed as error:
        print(
            Finding("BACKUP_TAG_FAILED", f"cannot tag the backup as verified: {error}", subject=job.config.deployment),
            flush=True,
        )


def _remove_verified_tag(job: Job, snapshots: Iterable[Snapshot]) -> None:
    for each in snapshots:
        if VERIFIED in each.tags:
            job.restic.call("tag", "--remove", VERIFIED, each.short_id)


def _add_verified_tag(job: Job, name: str) -> None:
    job.restic.call("tag", "--add", VERIFIED, "--add", f"{VERIFIED}={int(time.time())}", name)
