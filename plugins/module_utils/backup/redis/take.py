"""The `take` (scheduled) and `now` (manual) operations: back up one Redis instance and delete old backups."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from ...host import fs, records, wait
from ...host.findings import Finding
from ...host.formatting import format_size
from ...redis.backups import TakeRequest, TakeResult
from ...redis.cluster import slots
from ...redis.connection import redis
from ...redis.job_instance import Selection, is_reachable, select_job_instance
from ...redis.library_client import LibraryClient, query_info
from ..errors import BackupFailed, NotReachable
from ..metrics import find_last_scheduled_time
from . import aof, metrics, rdb, retention, samples, sets, shards
from .job import Job
from .listing import ACCEPTED, VERIFIED, filter_usable_backups, read_backups
from .manifest import DUMP, Keyspace, Latency, Manifest, write_manifest

SCHEDULED, MANUAL = "scheduled", "manual"
MANUAL_KEEP = ["--keep-within", "7d"]
# Manifest fields that are also stored as snapshot tags, for listings.
TAGS = ("keys", "bytes", "redis", "rdb", "host", "aof_since", "aof_until", "aof_bytes", "set", "slots")
# Tags the snapshot that has slot 0. Retention rules count it in place of its whole set.
FIRST = "first"
# How long that shard waits for the other shards before it applies retention.
SET_COMPLETION_TIMEOUT_SECONDS = 1800
# Repeated runs in one schedule interval use the following seconds as their set numbers.
REPEAT_SECONDS = 60
# The INFO fields of the memory that restored data does not need.
BUFFERS = ("mem_replication_backlog", "mem_clients_slaves", "mem_clients_normal", "mem_aof_buffer")


@dataclass(frozen=True)
class Copy:
    """What was observed while the data was copied into the job's directory."""

    at: float
    keyspace: Keyspace
    # The sampled keys that did not change meanwhile.
    unchanged: samples.Samples
    latency: Latency | None = None
    log: aof.AofCopy = field(default_factory=aof.AofCopy)


def main(job: Job) -> TakeResult:
    """Take a backup if this Redis instance is its deployment's or shard's backup source. Always update the metrics."""
    with job.locked():
        start, run = time.time(), job.load_state().run
        try:
            request = (job.request(TakeRequest) if job.operation == "now" else None) or TakeRequest()
            moment = _choose_cluster_backup_time(job, request) if job.config.has_slots else None
            source = _select_backup_source(job)
            job.clean()
            if source.is_selected:
                message, latency = _take_backup(job, start, moment, job.config.deployment in request.confirm)
                run = replace(run, latency=latency)
            else:
                message = Finding.step("BACKUP_SKIPPED", f"backup skipped on this instance: {source.reason}")
        except (BackupFailed, OSError, redis.RedisError) as error:
            reachable = not isinstance(error, NotReachable)
            metrics.record_job_results(job, replace(run, ok=False, at=start, reachable=reachable))
            if isinstance(error, BackupFailed):
                raise
            raise BackupFailed(Finding.from_error("BACKUP_FAILED", error)) from error
        finally:
            delete_local_copy(job)
        run = replace(run, ok=True, at=start, seconds=time.time() - start, took=source.is_selected, reachable=True)
        newest = metrics.record_job_results(job, run)
    warning = retention.warn_about_size_drop(job.config.deployment, newest) if source.is_selected else None
    return TakeResult(message, warning, source.is_selected, newest)


def _choose_cluster_backup_time(job: Job, request: TakeRequest) -> int:
    """Return the Unix time that all shards use to mark their snapshots as parts of the same Redis Cluster backup.

    This is the last scheduled backup time, or the time in a manual request.
    """
    wanted = request.set if job.operation == "now" else find_last_scheduled_time(job.config.schedule, time.time())
    return int(wanted or time.time())


def _find_unused_cluster_backup_id(job: Job, moment: int) -> int:
    """Return an unused ID for a new Redis Cluster backup. IDs are Unix times; this one is at or just after `moment`.

    Reusing the ID of a complete backup would replace that backup's snapshots.
    """
    complete = [int(each.id, 16) for each in filter_usable_backups(read_backups(job)) if each.parts]
    return max((each + 1 for each in complete if moment <= each < moment + REPEAT_SECONDS), default=moment)


def _select_backup_source(job: Job) -> Selection:
    config = job.config
    if config.has_slots:
        return shards.select_backup_source(job, job.connect())
    replication = query_info(job.connect(), "replication")
    if rdb.is_cut_off(config, replication):
        return select_job_instance(replication, config.host, config.nodes, is_cut_off=True)
    source = select_job_instance(replication, config.host, config.nodes)
    if source.is_selected and source.role == "primary" and config.has_sentinels:
        # If the first candidate is down, the next one takes the backup.
        reachable = [node for node in config.nodes if node.host == config.host or is_reachable(node)]
        source = select_job_instance(replication, config.host, reachable) if len(reachable) > 1 else source
    if source.is_selected and source.role == "primary" and config.has_sentinels:
        # Sentinel would see the SYNC client as a replica and never forget it.
        raise BackupFailed(
            Finding(
                "BACKUP_NO_REPLICA_AVAILABLE",
                f"no replica can take the backup ({source.reason}). A primary that Sentinel monitors is never backed "
                "up directly",
                "Wait until a replica is in sync",
            )
        )
    return source


def count_keys(client: LibraryClient) -> dict[int, int]:
    """Return {database number: key count} for the non-empty databases."""
    return query_info(client, "keyspace").keys_by_database


def list_modules(client: LibraryClient) -> list[str]:
    """Return the names of the loaded modules. The backup user may not run MODULE LIST."""
    return sorted(str(each["name"]) for each in client.info("modules").get("modules", ()))


def _take_backup(job: Job, begun: float, moment: int | None, is_accepted: bool) -> tuple[Finding, float | None]:
    """Return the summary, and the server's highest latency. `moment` identifies a cluster backup."""
    if query_info(job.connect(), "persistence").is_loading:
        raise BackupFailed(Finding("BACKUP_SERVER_LOADING", "the server is still loading its data"))
    is_scheduled = job.operation != "now"
    tags = [SCHEDULED if is_scheduled else MANUAL, *([ACCEPTED] if is_accepted else [])]
    unused = _find_unused_cluster_backup_id(job, moment) if moment is not None and is_scheduled else moment
    manifest, snapshot = create_snapshot(job, tags, unused)
    text = (
        f"backed up {manifest.keys} keys of {job.config.host} ({manifest.role}), {format_size(manifest.bytes)}, in "
        f"{time.time() - begun:.1f} s as {snapshot[:8]}"
    )
    try:
        if moment is None:
            _apply_retention(job)
        # The other shards may not join a repeated run, so it must not wait for them.
        elif is_scheduled and unused == moment and _has_slot_zero(manifest):
            warning = _apply_cluster_retention(job, moment)
            text += f"; {warning}" if warning else ""
    except BackupFailed as error:
        cause = Finding.from_error("BACKUP_FAILED", error)
        problem = f"{text}, but cannot delete the expired backups: {cause.problem}"
        raise type(error)(replace(cause, problem=problem)) from error
    return Finding.step("BACKUP_CREATE", text), manifest.latency.worst if manifest.latency else None


def _has_slot_zero(manifest: Manifest) -> bool:
    return sets.includes_slot_zero(sets.parse_slot_ranges_from_restic_tag(manifest.slots or ""))


def create_snapshot(job: Job, tags: Sequence[str], moment: int | None = None) -> tuple[Manifest, str]:
    """Back up the instance to the repository. Return (manifest, snapshot ID). `moment` identifies a cluster backup."""
    client = job.connect()
    fs.makedirs(job.path("copy"), mode=0o700)
    path = job.path("copy", DUMP)
    rdb.require_free_space(path, query_info(client, "memory").get_int("used_memory"))

    def copy_rdb_and_aof() -> Copy:
        before = count_keys(client)
        drawn = samples.sample_keys(job.connect, before)
        at = time.time()
        latency = None
        if job.config.rdb_path and rdb.is_cut_off(job.config, query_info(client, "replication")):
            rdb.save_and_copy_rdb(job, client, path)
        else:
            latency = rdb.download_rdb(job, client, path)
        keyspace = Keyspace(before, count_keys(client))
        drawn = samples.select_unchanged_sampled_keys(job.connect, drawn)
        # From the second of `at` on, a restore selects this backup's RDB file.
        is_complete = job.config.aof and aof.is_up_to_date(query_info(client, "persistence"))
        log = aof.copy_aof(job.config.aof, job.path("copy"), int(at) - 1 if is_complete else None)
        return Copy(at, keyspace, drawn, latency, log)

    if job.config.has_slots:
        copy, ranges, cluster = shards.copy_shard_and_retry_if_slots_moved(job, client, copy_rdb_and_aof)
        tag = sets.format_slot_ranges_as_restic_tag(ranges)
        manifest = replace(build_manifest(job, client, copy), set=moment, slots=tag, cluster=cluster)
    else:
        manifest = build_manifest(job, client, copy_rdb_and_aof())
    return manifest, upload_snapshot(job, manifest, [*tags, FIRST] if _has_slot_zero(manifest) else tags)


def build_manifest(job: Job, client: LibraryClient, copy: Copy) -> Manifest:
    """Validate the copied RDB file and describe it. Raises Damaged."""
    seconds, replication = round(time.time() - copy.at, 1), query_info(client, "replication")
    usage = query_info(client, "memory")
    memory = usage.get_int("used_memory")
    version = query_info(client, "server").version
    file = rdb.validate_rdb(job.path("copy", DUMP))
    return Manifest(
        deployment=job.config.deployment,
        host=job.config.host,
        at=copy.at,
        seconds=seconds,
        role="primary" if replication.is_primary else "replica",
        offset=replication.get_int("slave_repl_offset", replication.get_int("master_repl_offset")),
        redis=version,
        memory=memory,
        data_memory=max(0, memory - sum(usage.get_int(name, 0) for name in BUFFERS)),
        maxmemory=usage.get_int("maxmemory", 0),
        modules=list_modules(client),
        keyspace=copy.keyspace,
        sample=samples.serialize_samples(copy.unchanged),
        keys=file.keys,
        expires=file.expires,
        rdb=file.version,
        bytes=file.size,
        module_state=file.module_state,
        latency=copy.latency,
        aof_since=copy.log.since,
        aof_until=copy.log.until,
        aof_bytes=copy.log.size,
    )


def delete_local_copy(job: Job) -> None:
    fs.rmtree(job.path("copy"), ignore_errors=True)


def upload_snapshot(job: Job, manifest: Manifest, tags: Sequence[str]) -> str:
    """Write the manifest, upload the local backup files with restic, and return the snapshot ID.

    Statistics such as key counts are stored as restic tags, so that backups can be listed without downloading them.
    """
    directory, fields = job.path("copy"), records.dump(manifest)
    write_manifest(directory, manifest)
    manifest_tags = [f"{name}={fields[name]}" for name in TAGS if fields[name] is not None]
    databases = "+".join(f"{number}:{keys}" for number, keys in manifest.keyspace.after.items())
    manifest_tags += [f"databases={databases}", f"taken={int(manifest.at * 1000)}"]
    words = ["--host", job.config.series]
    words += [word for tag in ("redis", *tags, *manifest_tags) for word in ("--tag", tag)]
    when = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(manifest.at))
    return job.restic.back_up(*words, "--time", when, *sorted(fs.listdir(directory)), cwd=directory)


def _apply_retention(job: Job, *tags: str) -> None:
    """Delete old Redis backups according to the deployment's retention rules, whichever host took them.

    Manual backups are kept for a week. These are always kept: the last verified backup, backups taken before a restore,
    and the backups from before and after a sharp drop in data size.
    """
    protected = retention.build_restic_keep_options(read_backups(job))
    rules = [word for name, count in job.config.keep.items() for word in (f"--keep-{name}", str(count))]
    for tag, keep, more in ((MANUAL, MANUAL_KEEP, []), (SCHEDULED, rules, ["--prune"])):
        words = ["forget", "--host", job.config.series, "--tag", ",".join(("redis", tag, *tags))]
        job.restic.call(*words, "--group-by", "host", "--keep-tag", VERIFIED, *protected, *keep, *more)


def _apply_cluster_retention(job: Job, moment: int) -> Finding | None:
    """Wait until all shards have uploaded this cluster backup, then expire old backups. Otherwise return a warning."""
    name = sets.format_cluster_backup_id(moment)

    def list_missing_slots() -> list[str]:
        return next(each.missing_slots for each in read_backups(job) if each.id == name)

    if missing := wait.until_empty(list_missing_slots, SET_COMPLETION_TIMEOUT_SECONDS, 5):
        problem = f"the backup lacks {slots.format_ranges(missing)}, so no older backups were deleted"
        return Finding(
            "BACKUP_INCOMPLETE",
            problem,
            "Check the backup jobs of the shards that serve those slots: see docs/alerts/RedisBackupFailed.md",
        ).as_warning()
    # Retention would otherwise keep an incomplete set as the backup of its hour.
    _delete_incomplete_cluster_backups(job, moment)
    _apply_retention(job, FIRST)
    # Delete the rest of each set whose first snapshot has just expired.
    _delete_incomplete_cluster_backups(job, moment)
    return None


def _delete_incomplete_cluster_backups(job: Job, moment: int) -> None:
    """Delete older cluster backups that lack the snapshot of at least one shard."""
    gone = [
        name
        for each in read_backups(job)
        if each.missing_slots and not each.kept and int(each.id, 16) < moment
        for name in each.copies
    ]
    if gone:
        job.restic.call("forget", *gone, "--prune")
