"""The steps that restore a backup into a Redis Cluster."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ....host import fs
from ....host.errors import Failed, Refused
from ....host.findings import Finding
from ....host.programs import MIN_FREE_BYTES
from ....host.safety import HARMLESS, Effect, Hazard, Risk, Step
from ... import key_filter
from ...backups import Backup, FetchResult, SaveResult
from ...client import Client
from ...cluster.risks import find_risk_of_other_databases
from ...cluster.slots import expand_ranges
from ...cluster.state import ClusterState
from .. import risks, server
from ..run import describe_undo
from ..server import DUMP, TemporaryServer, has_data, persist_data_to_disk, require_loaded_modules
from ..spec import RestoreSpec
from . import spool, users
from .observe import ClusterRestoreState
from .run import ClusterRun
from .send import Sender

ClusterRestoreStep = Step[RestoreSpec, ClusterRestoreState, ClusterRun]


@dataclass(frozen=True)
class FetchBackup(ClusterRestoreStep):
    """Downloads and verifies the backup of every shard, before anything in the cluster is changed."""

    code, hazard = "RESTORE_FETCH", HARMLESS
    backup: Backup
    parts: list[Backup]
    host: str

    def describe(self) -> str:
        keys = "?" if self.backup.keys is None else self.backup.keys
        return f"fetch backup {self.backup.original_id} ({keys} keys) to {self.host} and verify it"

    def apply(self, run: ClusterRun) -> None:
        require_loaded_modules(run.spec.modules, run.nodes.hosts, run.nodes.client)
        fs.rmtree(run.directory, ignore_errors=True)
        fetched = [_fetch(run, part, run.get_shard_path(number)) for number, part in enumerate(self.parts)]
        run.fetched = fetched
        if not any(each.is_deferred for each in fetched):
            run.refuse_unconfirmed_key_count_drop(sum(each.keys for each in fetched))
        if not run.spec.is_filtered:
            memory = [each.memory for each in fetched]
            validate_backup_fits_maxmemory(self.parts, memory, run.state.cluster, run.nodes.hosts)
        self._require_room_to_extract(run, fetched)

    def _require_room_to_extract(self, run: ClusterRun, fetched: list[FetchResult]) -> None:
        server.require_memory(max(each.memory for each in fetched), _connect_to_local_nodes(run))
        growth = sum(each.keys for each in fetched) * spool.OVERHEAD_BYTES
        needed = max(part.bytes or 0 for part in self.parts) + growth + MIN_FREE_BYTES
        if (free := fs.read_free_bytes(run.directory)) < needed:
            problem = f"{run.directory} has {free >> 20} MiB free, but the restore needs {needed >> 20} MiB"
            raise Refused(Finding("BACKUP_NO_SPACE", problem, "Free disk space first"))


def require_only_database_0(databases: Iterable[int]) -> None:
    if highest := max(databases, default=0):
        problem = f"the backup has keys in database {highest}, but Cistern restores only database 0 into a cluster"
        remedy = "Select another backup, or see docs/redis/valkey.md#several-databases-in-a-cluster"
        raise Refused(Finding("RESTORE_MULTIPLE_DATABASES", problem, remedy))


def _fetch(run: ClusterRun, part: Backup, directory: str, may_defer: bool = True) -> FetchResult:
    request = run.spec.build_fetch_request(part.original_id if run.spec.backup.parts else None)
    found = run.jobs.run_backup_operation("fetch", FetchResult, replace(request, may_defer=may_defer))
    require_only_database_0(found.databases)
    if found.module_state:
        run.refuse_unconfirmed_risks(replace(run.spec, module_state=found.module_state))
    fs.rmtree(directory, ignore_errors=True)
    fs.makedirs(directory, mode=0o700)
    fs.rename(os.path.join(run.jobs.downloads, DUMP), os.path.join(directory, DUMP))
    fs.rmtree(run.jobs.downloads, ignore_errors=True)
    return found


def _connect_to_local_nodes(run: ClusterRun) -> list[Client]:
    address = run.spec.me.split()[0]
    return [run.nodes.client(each) for each in run.state.cluster.reachable if each.split()[0] == address]


def _count_evictions(run: ClusterRun) -> dict[str, int]:
    return {each: server.count_evictions(run.nodes.client(each)) for each in run.nodes.query_all_nodes().reachable}


def validate_backup_fits_maxmemory(
    parts: Sequence[Backup], memory: Sequence[int], cluster: ClusterState, hosts: Mapping[str, str]
) -> None:
    """Raise Refused if the restored keys would exceed a node's maxmemory. `memory` has each part's size in bytes.

    The estimate assumes that keys are spread evenly over the slots of a part.
    """
    serving = cluster.compute_slot_owners()
    for endpoint, view in cluster.reachable.items():
        own = {slot for slot, owner in enumerate(serving) if owner == view.id}
        needed = 0.0
        for part, size in zip(parts, memory):
            slots = set(expand_ranges(part.slots))
            needed += size * len(slots & own) / len(slots)
        if risks.exceeds_maxmemory(needed, view.maxmemory):
            raise Refused(
                Finding(
                    "RESTORE_EXCEEDS_MAXMEMORY",
                    f"the keys for {hosts[endpoint]} need about {int(needed) >> 20} MiB of memory, but maxmemory is "
                    f"{view.maxmemory >> 20} MiB, so some keys would be evicted or rejected; raise maxmemory first, or "
                    "restore fewer keys",
                )
            )


@dataclass(frozen=True)
class BlockWrites(ClusterRestoreStep):
    code, hazard = "RESTORE_BLOCK_WRITES", Hazard(Effect.BLOCKS_WRITES, safeguard=risks.UNBLOCKED)
    cluster: str
    node_count: int

    def describe(self) -> str:
        return f"block writes for all users on all {self.node_count} nodes of {self.cluster}"

    def apply(self, run: ClusterRun) -> None:
        nodes = run.nodes
        # Check slot coverage before blocking writes or deleting data.
        Sender(nodes, "").list_slot_owners()
        present = {endpoint: users.read_user_rules(nodes, endpoint) for endpoint in nodes.query_all_nodes().reachable}
        # For nodes that an interrupted run has blocked, the journal has the original rules.
        run.save_journal(replace(run.journal, users={**present, **run.journal.users}))
        block = users.WriteBlock(nodes, run.journal.users)
        block.revoke_write_permissions()
        run.sender = Sender(nodes, block.password)


@dataclass(frozen=True)
class SaveCurrentData(ClusterRestoreStep):
    code, hazard = "RESTORE_SAVE_CURRENT_DATA", HARMLESS

    def describe(self) -> str:
        return "back up the current data of each shard for rollback"

    def apply(self, run: ClusterRun) -> None:
        saved = ""
        if any(has_data(run.nodes.client(each)) for each in set(run.sender.list_slot_owners())):
            saved = run.jobs.run_backup_operation("save", SaveResult).id
            run.report(Finding.step("RESTORE_ROLLBACK_BACKUP", describe_undo(saved)))
        run.record_rollback_backup(saved)


@dataclass(frozen=True)
class FlushCluster(ClusterRestoreStep):
    code, hazard = "RESTORE_FLUSH", Hazard(Effect.DESTROYS_DATA, risks.SAVED_FIRST)

    def describe(self) -> str:
        return "delete the current data"

    def find_risks(self, spec: RestoreSpec, state: ClusterRestoreState) -> Iterator[Risk]:
        yield from risks.find_risk_of_restoring_much_smaller_backup(spec, state.journal)
        # The rollback backup could not be restored.
        for endpoint, view in state.cluster.primaries.items() if not state.is_write_blocked else ():
            yield from find_risk_of_other_databases(spec.deployment.hosts[endpoint], view)
        if spec.module_state and not risks.is_resumed(spec, state.journal):
            yield Risk(
                "RESTORE_MODULE_STATE_LOST",
                f"Backup {spec.backup.original_id} contains state that Redis modules keep outside the keys, such as "
                f"Search indexes ({', '.join(spec.module_state)}). A restore into a cluster copies only the keys.",
                "Be prepared to create that state again afterwards, for example with FT.CREATE.",
                spec.deployment.name,
            )

    def apply(self, run: ClusterRun) -> None:
        # A resumed restore may have selected another backup.
        run.record_rollback_backup("")
        run.is_replaced = True
        run.sender.flush_all_primaries()
        run.evictions = _count_evictions(run)


@dataclass(frozen=True)
class ExtractKeys(ClusterRestoreStep):
    """Runs while the cluster is empty, so that the temporary server can use the memory of the local nodes."""

    code, hazard = "RESTORE_EXTRACT_KEYS", Hazard(Effect.DESTROYS_DATA, safeguard=risks.SAVED_FIRST)
    parts: list[Backup]
    host: str
    is_filtered: bool

    def describe(self) -> str:
        keys = "keys that match the filters" if self.is_filtered else "keys"
        return f"extract the {keys} from the backup on {self.host}, and restore the function libraries"

    def apply(self, run: ClusterRun) -> None:
        for client in _connect_to_local_nodes(run):
            server.release_memory(client)
        for number, part in enumerate(self.parts):
            if run.fetched[number].is_deferred:
                run.fetched[number] = _fetch(run, part, run.get_shard_path(number), may_defer=False)
        run.refuse_unconfirmed_key_count_drop(sum(each.keys for each in run.fetched))
        for number, part in enumerate(self.parts):
            self._extract(run, number, part)

    def _extract(self, run: ClusterRun, number: int, part: Backup) -> None:
        spec = run.spec
        with TemporaryServer(run.get_shard_path(number), spec.modules) as source:
            key_filter.delete_excluded_keys(source.client, spec.include_patterns, spec.exclude_patterns)
            if conflict := run.sender.copy_functions(source.client, "REPLACE" if number else "FLUSH"):
                run.warn(
                    Finding(
                        "RESTORE_FUNCTION_CONFLICT",
                        f"The function libraries in the backup of {part.host} conflict with those in the backup "
                        f"of another shard and were not restored ({conflict})",
                        "Load them with FUNCTION LOAD.",
                    )
                )
            spool.write_keys(source.client, part.slots, run.get_spool_path(number))


@dataclass(frozen=True)
class SendKeys(ClusterRestoreStep):
    code, hazard = "RESTORE_SEND_KEYS", Hazard(Effect.DESTROYS_DATA, safeguard=risks.SAVED_FIRST)
    # The part's index, and the number of parts.
    number: int
    count: int
    host: str

    def describe(self) -> str:
        part = f"part {self.number + 1} of {self.count} of the backup" if self.count > 1 else "the backup"
        return f"send each key of {part} from {self.host} to the primary that owns its slot"

    def apply(self, run: ClusterRun) -> None:
        path = run.get_spool_path(self.number)
        for batch in spool.read_batches(path):
            run.sender.send_keys(batch)
            run.sent += len(batch)
            run.expiring += sum(1 for each in batch if each.expiry)
        fs.unlink(path)


@dataclass(frozen=True)
class CompareData(ClusterRestoreStep):
    code, hazard = "RESTORE_VERIFY", HARMLESS

    def describe(self) -> str:
        return "count the keys of the cluster, and wait until all nodes have saved them"

    def apply(self, run: ClusterRun) -> None:
        self._wait_for_replicas(run)
        keys = run.sender.count_keys()
        evicted = sum(max(0, count - run.evictions.get(each, count)) for each, count in _count_evictions(run).items())
        # Keys with a TTL may have expired.
        if not 0 <= run.sent - keys <= run.expiring + evicted:
            raise Failed(
                Finding(
                    "RESTORE_KEY_COUNT_MISMATCH",
                    f"{run.spec.deployment.name} has {keys} keys after the restore, but {run.sent} keys were sent to "
                    "it from the backup",
                )
            )
        run.report_evictions(evicted)
        for endpoint in run.nodes.query_all_nodes().reachable:
            persist_data_to_disk(run.nodes.client(endpoint))

    def _wait_for_replicas(self, run: ClusterRun) -> None:
        """Wait until all reachable replicas have synchronized."""

        def list_lagging_replicas() -> list[str]:
            views = run.nodes.query_all_nodes().reachable
            return [
                each for each, view in views.items() if view.myself.primary_id and (view.syncing or not view.link_up)
            ]

        clients = [run.nodes.client(each) for each in run.nodes.query_all_nodes().reachable]
        for _elapsed in server.poll_while_working(clients):
            if not (behind := list_lagging_replicas()):
                break
        else:
            problem = f"{run.nodes.hosts[behind[0]]} has not synchronized with its primary; see its log"
            raise Failed(Finding("RESTORE_REPLICA_SYNC_TIMEOUT", problem))


@dataclass(frozen=True)
class AllowWrites(ClusterRestoreStep):
    code, hazard = "RESTORE_ALLOW_WRITES", HARMLESS

    def describe(self) -> str:
        return "allow writes again"

    def apply(self, run: ClusterRun) -> None:
        run.unblock_writes()
