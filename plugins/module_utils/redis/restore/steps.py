"""The steps that restore a backup into a primary and its replicas. For Redis Cluster, see shards/steps.py."""

from __future__ import annotations

import contextlib
import functools
import os
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace

from ...host import activity, fs, wait
from ...host.errors import Failed, Refused
from ...host.findings import Finding, format_all
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from .. import flavors, replica_sync, saving, topology
from ..backups import MANIFEST, MAX_MANIFEST_BYTES, Backup, FetchRequest, FetchResult, SaveResult
from ..client import Client
from ..info import Database
from ..topology import Node
from ..write_block import Block
from . import observe, risks, server
from .file_source import EMPTY_RDB, FileSource
from .observe import RestoreState
from .run import DOWN_AFTER_OFFSET_MS, LAG, Run, describe_undo
from .server import ADDRESS, DUMP
from .spec import RestoreSpec

RestoreStep = Step[RestoreSpec, RestoreState, Run]


def _describe_backup(backup: Backup) -> str:
    moment = time.strftime(" as of %Y-%m-%d %H:%M:%S UTC", time.gmtime(backup.moment)) if backup.moment else ""
    return f"backup {backup.original_id} ({'?' if backup.keys is None else backup.keys} keys){moment}"


@dataclass(frozen=True)
class FetchBackup(RestoreStep):
    code, hazard = "RESTORE_FETCH", HARMLESS
    backup: Backup
    host: str

    def describe(self) -> str:
        return f"fetch {_describe_backup(self.backup)} to {self.host} and verify it"

    def apply(self, run: Run) -> None:
        spec = run.spec
        server.require_loaded_modules(spec.modules, run.hosts, run.get_client)
        request = self._unpack_transfer(run, spec.path) if spec.path else spec.build_fetch_request()
        request = replace(request, include_patterns=spec.include_patterns, exclude_patterns=spec.exclude_patterns)
        found = run.jobs.run_backup_operation("fetch", FetchResult, request)
        fs.rmtree(run.directory, ignore_errors=True)
        fs.makedirs(run.directory, mode=0o700)
        if found.is_deferred:
            server.require_memory(found.memory, [run.get_client(spec.me)])
            if not spec.is_filtered:
                _require_fit(run, found)
            run.deferred = replace(request, present=self.backup, may_defer=False)
        else:
            _serve_backup(run, found)

    def _unpack_transfer(self, run: Run, path: str) -> FetchRequest:
        """Hand another member's backup to the fetch job, which checks it with this host's Redis version."""
        fs.rmtree(run.jobs.downloads, ignore_errors=True)
        with fs.open(path, "rb") as file:
            fs.unlink(path)
            run.jobs.write_file(f"restore/{MANIFEST}", file.readline(MAX_MANIFEST_BYTES))
            run.jobs.copy_into_state_directory(file, f"restore/{DUMP}")
        return FetchRequest(backup=self.backup.original_id, present=self.backup, may_defer=True)


def _require_fit(run: Run, found: FetchResult) -> None:
    settings, needed = run.state.settings, max(found.databases, default=0) + 1
    if needed > 1:
        # A replica with too few databases would exit too.
        counts = [run.get_client(each).execute_command("CONFIG", "GET", "databases")[1] for each in run.hosts]
        settings = {**settings, "databases": min(counts, key=int)}
    risks.validate_backup_fits_server(settings, found.memory, needed)


def _serve_backup(run: Run, found: FetchResult) -> None:
    run.refuse_unconfirmed_key_count_drop(found.keys + found.excluded_keys)
    _require_fit(run, found)
    path = os.path.join(run.directory, DUMP)
    fs.rename(os.path.join(run.jobs.downloads, DUMP), path)
    run.source = run.cleanup.enter_context(FileSource(path, run.state.settings))
    run.expected = Database(keys=found.keys, expires=found.expires)


# -- Suspending failover and writes


@dataclass(frozen=True)
class SuspendFailover(RestoreStep):
    code = "RESTORE_SUSPEND_FAILOVER"
    hazard = Hazard(Effect.BLOCKS_WRITES, safeguard="Failover is resumed after success and after a rollback.")
    sentinel: Node
    # The regular value of down-after-milliseconds.
    down_after: int

    def describe(self) -> str:
        return f"suspend failover in the Sentinel on {self.sentinel.host}"

    def apply(self, run: Run) -> None:
        run.undo.append(functools.partial(run.set_sentinel_down_after, self.sentinel.endpoint, self.down_after))
        run.set_sentinel_down_after(self.sentinel.endpoint, self.down_after + DOWN_AFTER_OFFSET_MS)


@dataclass(frozen=True)
class ResumeFailover(RestoreStep):
    code, hazard = "RESTORE_RESUME_FAILOVER", HARMLESS
    sentinel: Node
    down_after: int

    def describe(self) -> str:
        return f"resume failover in the Sentinel on {self.sentinel.host}"

    def apply(self, run: Run) -> None:
        run.set_sentinel_down_after(self.sentinel.endpoint, self.down_after)


@dataclass(frozen=True)
class BlockWrites(RestoreStep):
    code, hazard = "RESTORE_BLOCK_WRITES", Hazard(Effect.BLOCKS_WRITES, safeguard=risks.UNBLOCKED)
    host: str
    # The regular value of min-replicas-to-write.
    min_replicas: int

    def describe(self) -> str:
        return f"block writes on {self.host}"

    def apply(self, run: Run) -> None:
        run.undo.append(functools.partial(run.set_min_replicas, self.min_replicas))
        if int(run.state.settings[LAG]) == 0:  # A lag of 0 disables min-replicas-to-write.
            problem = f"Cannot block writes during the restore because {LAG} is 0; set it to a positive value"
            raise Refused(Finding("RESTORE_CANNOT_BLOCK_WRITES", problem))
        run.set_min_replicas(Block.RESTORE.add_to(self.min_replicas))


@dataclass(frozen=True)
class AllowWrites(RestoreStep):
    code, hazard = "RESTORE_ALLOW_WRITES", HARMLESS
    host: str
    min_replicas: int

    def describe(self) -> str:
        return f"allow writes on {self.host} again"

    def apply(self, run: Run) -> None:
        # New writes follow, so a later restore must take its own rollback backup.
        observe.delete_journal(run.jobs.state)
        # A full server without eviction would reject a transaction.
        run.set_min_replicas(self.min_replicas)
        # A role change may have written the temporary value to redis.conf.
        run.servers.command(run.spec.me, "CONFIG", "REWRITE")


# -- Replacing the data


@dataclass(frozen=True)
class SaveCurrentData(RestoreStep):
    code, hazard = "RESTORE_SAVE_CURRENT_DATA", HARMLESS
    host: str

    def describe(self) -> str:
        return f"back up the current data of {self.host} for rollback"

    def apply(self, run: Run) -> None:
        client, saved = run.get_client(run.spec.me), ""
        if server.has_data(client):
            saved = self._back_up(run, client)
            run.report(Finding.step("RESTORE_ROLLBACK_POINT", describe_undo(saved)))
        run.record_rollback_backup(saved)

    def _back_up(self, run: Run, client: Client) -> str:
        """Back up the server's current data to the repository, and return the backup ID."""
        settings = run.state.settings
        path = os.path.join(settings["dir"], settings["dbfilename"])
        existed = fs.exists(path)
        saving.save_snapshot(client)
        # The server has reported the path.
        with fs.as_user(flavors.USER):
            snapshot = fs.open(path, "rb")
        with snapshot:
            run.jobs.copy_into_state_directory(snapshot, f"copy/{DUMP}")
        if not existed and not settings.get("save"):
            with fs.as_user(flavors.USER):
                fs.unlink(path)  # A server without persistence would load this file at its next start.
        return run.jobs.run_backup_operation("store", SaveResult).id


@dataclass(frozen=True)
class LoadBackup(RestoreStep):
    """Makes the primary a replica of the backup's source until it has loaded the data."""

    code, hazard = "RESTORE_LOAD", Hazard(Effect.DESTROYS_DATA, risks.SAVED_FIRST)
    backup: Backup
    host: str

    def describe(self) -> str:
        return f"load {_describe_backup(self.backup)} into {self.host}"

    def find_risks(self, spec: RestoreSpec, state: RestoreState) -> Iterator[Risk]:
        return risks.find_risk_of_restoring_much_smaller_backup(spec, state.journal)

    def apply(self, run: Run) -> None:
        client = run.get_client(run.spec.me)
        # A resumed restore may have selected another backup.
        run.record_rollback_backup("")
        run.evictions = server.count_evictions(client)
        # Register the undo action first, in case the command succeeds but its reply is lost.
        run.undo.append(lambda: run.servers.command(run.spec.me, "REPLICAOF", "NO", "ONE"))
        if run.deferred:
            self._empty_server(run, client)
            _serve_backup(run, run.jobs.run_backup_operation("fetch", FetchResult, run.deferred))
        self._replicate(run, client, run.source)
        client.execute_command("REPLICAOF", "NO", "ONE")

    def _empty_server(self, run: Run, client: Client) -> None:
        """Load an empty file, because the write block also rejects FLUSHALL."""
        path = os.path.join(run.directory, "empty.rdb")
        with fs.open(path, "wb", permissions=0o600) as file:
            file.write(EMPTY_RDB)
        self._replicate(run, client, run.cleanup.enter_context(FileSource(path, run.state.settings)))
        server.release_memory(client)
        run.report(Finding.step("RESTORE_FREE_MEMORY", f"empty {self.host} first, to make room for a temporary server"))

    def _replicate(self, run: Run, client: Client, source: FileSource) -> None:
        original = client.info("replication")
        original_id = original.get_text("master_replid")
        # Sentinel promotes the replica with the highest offset, which must not be one that has missed the restore.
        source.offset = original.get_int("master_repl_offset", 0) + replica_sync.MAX_LAG_BYTES
        client.execute_command("REPLICAOF", ADDRESS, source.link)
        progress: list[str] = []
        for _elapsed in wait.poll_while_progressing(progress.copy, server.STALL_TIMEOUT_SECONDS, 0.05):
            info = client.info()
            if info.is_primary or info.get_int("master_port", 0) != source.link:
                problem = f"{self.host} was restarted, or another client changed its role"
                raise Failed(Finding("RESTORE_ROLE_CHANGED", problem))
            replication_id = info.get_text("master_replid")
            # A rollback is possible until the server flushes its data.
            run.is_loaded = run.is_loaded or info.is_loading or replication_id != original_id
            if info.is_link_up and replication_id == source.replication_id:
                return
            activity.show({"": info.sync_work})
            progress[:] = server.read_progress(info)
            if source.transfers > server.MAX_TRANSFERS:
                # The server may have flushed its data between two polls.
                run.is_loaded = run.is_loaded or not info.keys
                break
        raise Failed(
            Finding("RESTORE_LOAD_STALLED", f"{self.host} is making no progress loading the backup; see its log")
        )


@dataclass(frozen=True)
class LoadSelectedKeys(LoadBackup):
    """The fetch job deletes the other keys from the file."""

    code = "RESTORE_LOAD_FILTERED"

    def describe(self) -> str:
        return f"load the selected keys of {_describe_backup(self.backup)} into {self.host}"


@dataclass(frozen=True)
class WaitForReplicas(RestoreStep):
    code, hazard = "RESTORE_WAIT_FOR_REPLICAS", HARMLESS
    replicas: list[str]

    def describe(self) -> str:
        return f"wait until {', '.join(self.replicas)} {'have' if len(self.replicas) > 1 else 'has'} synchronized"

    def apply(self, run: Run) -> None:
        # From Redis 7.0, this ends repl-diskless-sync-delay as soon as all replicas have connected.
        client, name = run.get_client(run.spec.me), "repl-diskless-sync-max-replicas"
        with contextlib.ExitStack() as restoring:
            if client.execute_command("CONFIG", "GET", name) == [name, "0"]:
                restoring.callback(run.servers.command, run.spec.me, "CONFIG", "SET", name, 0)
                client.execute_command("CONFIG", "SET", name, len(self.replicas))
            _wait_until_synchronized_and_saved(run)


@dataclass(frozen=True)
class WaitForDisk(RestoreStep):
    code, hazard = "RESTORE_WAIT_FOR_DISK", HARMLESS
    host: str

    def describe(self) -> str:
        return f"wait until {self.host} has saved the data to disk"

    def apply(self, run: Run) -> None:
        _wait_until_synchronized_and_saved(run)


def _wait_until_synchronized_and_saved(run: Run) -> None:
    servers = run.servers
    for _elapsed in server.poll_while_working([run.get_client(each) for each in run.hosts]):
        nodes = servers.query_deployment_state().nodes
        view = topology.View({endpoint: state for endpoint, state in nodes.items() if endpoint in run.hosts})
        problems = replica_sync.find_replication_problems(servers.deployment, view, run.spec.me)
        if not problems:
            break
    else:
        problem = f"replication is making no progress: {'; '.join(format_all(problems))}"
        raise Failed(Finding("REDIS_SYNC_TIMEOUT", problem))
    for endpoint in run.hosts:
        client = run.get_client(endpoint)
        # The file of a synchronization becomes the snapshot (readSyncBulkPayload in src/replication.c). The primary's
        # file still needs replacing, because it has the replication ID of the backup.
        loads_from_disk = "disabled" in client.execute_command("CONFIG", "GET", "repl-diskless-load")
        server.persist_data_to_disk(client, has_snapshot=loads_from_disk and endpoint != run.spec.me)


@dataclass(frozen=True)
class CompareData(RestoreStep):
    code, hazard = "RESTORE_VERIFY", HARMLESS
    hosts: list[str]

    def describe(self) -> str:
        return f"compare the keys of {', '.join(self.hosts)} with those of the backup"

    def apply(self, run: Run) -> None:
        counts = {host: run.get_client(each).info("keyspace").keys for each, host in run.hosts.items()}
        # Read this last, because a full primary can evict at any time. Its replicas delete the same keys.
        evicted = max(0, server.count_evictions(run.get_client(run.spec.me)) - run.evictions)
        for host, actual in counts.items():
            # Keys with a TTL may have expired, at different times on each server.
            if not 0 <= run.expected.keys - actual <= run.expected.expires + evicted:
                problem = f"{host} has {actual} keys after the restore, but the backup has {run.expected.keys}"
                raise Failed(Finding("RESTORE_KEY_COUNT_MISMATCH", problem))
        run.report_evictions(evicted)
        run.is_verified = True
