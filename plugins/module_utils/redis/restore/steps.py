"""The steps that restore a backup into a primary and its replicas. For Redis Cluster, see shards/steps.py."""

from __future__ import annotations

import functools
import os
import time
from collections.abc import Iterator
from dataclasses import dataclass

from ...host import fs, wait
from ...host.errors import Failed, Refused
from ...host.findings import Finding
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from .. import flavors, runtime, topology
from ..backups import Backup, FetchResult, SaveResult
from ..connection import Client
from ..info import Database
from ..topology import Node
from . import observe, risks, server
from .observe import RestoreState
from .run import DOWN_AFTER_OFFSET_MS, LAG, MIN_REPLICAS_OFFSET, REPLICAS, Run, describe_undo
from .server import ADDRESS, DUMP, TemporaryServer
from .spec import RestoreSpec

# Timeouts in seconds: for a transfer without progress, and for the whole transfer.
STALL_TIMEOUT_SECONDS, TOTAL_TIMEOUT_SECONDS = 120, 6 * 3600

RestoreStep = Step[RestoreSpec, RestoreState, Run]


def _describe_backup(backup: Backup) -> str:
    moment = time.strftime(" as of %Y-%m-%d %H:%M:%S UTC", time.gmtime(backup.moment)) if backup.moment else ""
    return f"backup {backup.id} ({'?' if backup.keys is None else backup.keys} keys){moment}"


@dataclass(frozen=True)
class FetchBackup(RestoreStep):
    code, hazard = "RESTORE_FETCH", HARMLESS
    backup: Backup
    host: str

    def describe(self) -> str:
        return f"fetch {_describe_backup(self.backup)} to {self.host} and verify it in a temporary server"

    def apply(self, run: Run) -> None:
        spec, settings = run.spec, run.state.settings
        server.require_loaded_modules(spec.modules, spec.deployment.hosts, run.get_client)
        if not spec.path:
            run.jobs.run_backup_operation("fetch", FetchResult, spec.build_fetch_request())
        fs.rmtree(run.directory, ignore_errors=True)
        fs.makedirs(run.directory, mode=0o700)
        fs.rename(spec.path or os.path.join(run.jobs.downloads, DUMP), os.path.join(run.directory, DUMP))
        login = (settings.get("masteruser", ""), settings.get("masterauth", ""))
        run.source = run.cleanup.enter_context(TemporaryServer(run.directory, login, settings, spec.modules))
        client = run.source.client
        run.refuse_unconfirmed_key_count_drop(client.info("keyspace").keys)
        run.source.delete_excluded_keys(spec.include_patterns, spec.exclude_patterns)
        run.keyspace = client.info("keyspace").keyspace
        memory = client.info("memory").get_int("used_memory_dataset")
        risks.validate_backup_fits_server(settings, memory, max(run.keyspace, default=0) + 1)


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
        run.set_min_replicas(self.min_replicas + MIN_REPLICAS_OFFSET)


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
        # A role change may have written the temporary value to redis.conf.
        run.servers.execute_transaction(
            run.spec.me, ["CONFIG", "SET", REPLICAS, self.min_replicas], ["CONFIG", "REWRITE"]
        )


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
        runtime.save_snapshot(client)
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
    """Makes the primary a replica of the temporary server until it has that server's data."""

    code, hazard = "RESTORE_LOAD", Hazard(Effect.DESTROYS_DATA, risks.SAVED_FIRST)
    backup: Backup
    host: str

    def describe(self) -> str:
        return f"load {_describe_backup(self.backup)} into {self.host}"

    def find_risks(self, spec: RestoreSpec, state: RestoreState) -> Iterator[Risk]:
        return risks.find_risk_of_restoring_much_smaller_backup(spec, state.journal)

    def apply(self, run: Run) -> None:
        client = run.get_client(run.spec.me)
        original_id = _read_replication_id(client)
        # Register the undo action first, in case the command succeeds but its reply is lost.
        run.undo.append(lambda: run.servers.command(run.spec.me, "REPLICAOF", "NO", "ONE"))
        client.execute_command("REPLICAOF", ADDRESS, run.source.link)
        self._wait_until_loaded(run, client, original_id)
        run.is_loaded = True
        client.execute_command("REPLICAOF", "NO", "ONE")

    def _wait_until_loaded(self, run: Run, client: Client, original_id: str) -> None:
        last_progress, last_change = None, 0.0
        for elapsed in wait.poll(TOTAL_TIMEOUT_SECONDS, 0.05):
            info = client.info()
            if info.is_primary or info.get_int("master_port", 0) != run.source.link:
                problem = f"{self.host} was restarted, or another client changed its role"
                raise Failed(Finding("RESTORE_ROLE_CHANGED", problem))
            replication_id = info.get_text("master_replid")
            # A rollback is possible until the server flushes its data.
            run.is_loaded = run.is_loaded or info.is_loading or replication_id != original_id
            # Read the source's replication ID each time: it can change when the first replica connects.
            if info.is_link_up and replication_id == _read_replication_id(run.source.client):
                return
            progress = [
                info.get_text(name, "")
                for name in ("master_sync_read_bytes", "loading_loaded_bytes", "master_link_status")
            ]
            if progress != last_progress:
                last_progress, last_change = progress, elapsed
            elif elapsed - last_change > STALL_TIMEOUT_SECONDS:
                break
        raise Failed(
            Finding("RESTORE_LOAD_STALLED", f"{self.host} is making no progress loading the backup; see its log")
        )


@dataclass(frozen=True)
class LoadSelectedKeys(LoadBackup):
    """FetchBackup has deleted the other keys from the temporary server."""

    code = "RESTORE_LOAD_FILTERED"

    def describe(self) -> str:
        return f"load the selected keys of {_describe_backup(self.backup)} into {self.host}"


def _read_replication_id(client: Client) -> str:
    """Return a server's replication ID (master_replid), which identifies its data set."""
    return client.info("replication").get_text("master_replid")


@dataclass(frozen=True)
class WaitForReplicas(RestoreStep):
    code, hazard = "RESTORE_WAIT_FOR_REPLICAS", HARMLESS
    replicas: list[str]

    def describe(self) -> str:
        return f"wait until {', '.join(self.replicas)} {'have' if len(self.replicas) > 1 else 'has'} synchronized"

    def apply(self, run: Run) -> None:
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
    topology.wait_until_replicas_in_sync(
        servers.query_deployment_state, servers.deployment, run.spec.me, TOTAL_TIMEOUT_SECONDS
    )
    for endpoint in run.spec.deployment.hosts:
        server.persist_data_to_disk(run.get_client(endpoint))


@dataclass(frozen=True)
class CompareData(RestoreStep):
    code, hazard = "RESTORE_VERIFY", HARMLESS
    hosts: list[str]

    def describe(self) -> str:
        return f"compare the keys of {', '.join(self.hosts)} with those of the backup"

    def apply(self, run: Run) -> None:
        for endpoint, host in run.spec.deployment.hosts.items():
            self._compare_key_counts(host, run.get_client(endpoint).info("keyspace").keys_by_database, run.keyspace)
        self._compare_sampled_values(run.get_client(run.spec.me), run.source.client)
        run.is_verified = True

    def _compare_key_counts(self, host: str, counts: dict[int, int], backup: dict[int, Database]) -> None:
        for number in sorted({*counts, *backup}):
            expected, actual = backup.get(number, Database()), counts.get(number, 0)
            # Keys with a TTL may have expired, at different times on each server.
            if not 0 <= expected.keys - actual <= expected.expires:
                raise Failed(
                    Finding(
                        "RESTORE_KEY_COUNT_MISMATCH",
                        f"the key count is wrong after the restore: {host} has {actual} keys in database {number}, "
                        f"but the backup has {expected.keys}",
                    )
                )

    def _compare_sampled_values(self, client: Client, source: Client) -> None:
        for number, keys in source.info("keyspace").keys_by_database.items():
            for each in (client, source):
                each.execute_command("SELECT", number)
            for key in server.sample_keys(source, keys):
                if server.has_different_value(source, client, key):
                    problem = f"the value of {key} in database {number} differs from the backup"
                    raise Failed(Finding("RESTORE_VALUE_MISMATCH", problem))
            for each in (client, source):
                each.execute_command("SELECT", 0)
