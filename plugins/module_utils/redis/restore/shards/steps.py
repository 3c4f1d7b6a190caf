"""The steps that restore a backup into a Redis Cluster."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ....host import fs, wait
from ....host.errors import Failed, Refused
from ....host.findings import Finding
from ....host.safety import HARMLESS, Effect, Hazard, Risk, Step
from ...backups import Backup, FetchResult, SaveResult
from ...cluster.slots import expand_ranges
from ...cluster.state import ClusterState
from .. import risks
from ..run import describe_undo
from ..server import DUMP, TemporaryServer, has_data, persist_data_to_disk, require_loaded_modules
from ..spec import RestoreSpec
from . import users
from .observe import ClusterRestoreState
from .run import ClusterRun
from .send import Sender

# Seconds to wait for the replicas to synchronize.
REPLICA_SYNC_TIMEOUT_SECONDS = 3600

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
        return f"fetch backup {self.backup.id} ({keys} keys) to {self.host} and verify it"

    def apply(self, run: ClusterRun) -> None:
        require_loaded_modules(run.spec.modules, run.nodes.hosts, run.nodes.client)
        fs.rmtree(run.directory, ignore_errors=True)
        fetched = [self._fetch(run, part, run.get_shard_path(number)) for number, part in enumerate(self.parts)]
        run.refuse_unconfirmed_key_count_drop(sum(each.keys for each in fetched))
        if not run.spec.is_filtered:
            memory = [each.memory for each in fetched]
            validate_backup_fits_maxmemory(self.parts, memory, run.state.cluster, run.nodes.hosts)

    def _fetch(self, run: ClusterRun, part: Backup, directory: str) -> FetchResult:
        request = run.spec.build_fetch_request(part.original_id if self.backup.parts else None)
        found = run.jobs.run_backup_operation("fetch", FetchResult, request)
        if set(found.databases) - {0}:
            problem = "the backup has keys outside database 0, which a cluster does not support"
            raise Refused(
                Finding("RESTORE_MULTIPLE_DATABASES", problem, "Restore it into a deployment that is not a cluster")
            )
        if found.module_state:
            run.refuse_unconfirmed_risks(replace(run.spec, module_state=found.module_state))
        fs.makedirs(directory, mode=0o700)
        fs.rename(os.path.join(run.jobs.downloads, DUMP), os.path.join(directory, DUMP))
        fs.rmtree(run.jobs.downloads, ignore_errors=True)
        return found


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
        if view.maxmemory and needed > view.maxmemory:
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
        if spec.module_state and not risks.is_resumed(spec, state.journal):
            yield Risk(
                "RESTORE_MODULE_STATE_LOST",
                f"Backup {spec.backup.id} contains state that Redis modules keep outside the keys, such as Search "
                f"indexes ({', '.join(spec.module_state)}). A restore into a cluster copies only the keys.",
                "Be prepared to create that state again afterwards, for example with FT.CREATE.",
                spec.deployment.name,
            )

    def apply(self, run: ClusterRun) -> None:
        run.is_replaced = True
        run.sender.flush_all_primaries()


@dataclass(frozen=True)
class SendKeys(ClusterRestoreStep):
    code, hazard = "RESTORE_SEND_KEYS", Hazard(Effect.DESTROYS_DATA, safeguard=risks.SAVED_FIRST)
    part: Backup
    # The part's index, and the number of parts.
    number: int
    count: int
    host: str
    is_filtered: bool

    def describe(self) -> str:
        part = f"part {self.number + 1} of {self.count} of the backup" if self.count > 1 else "the backup"
        keys = "each key that matches the filters" if self.is_filtered else "each key"
        return f"load {part} into a temporary server on {self.host} and send {keys} to the primary that owns its slot"

    def apply(self, run: ClusterRun) -> None:
        spec, sender = run.spec, run.sender
        with TemporaryServer(
            run.get_shard_path(self.number), ("", sender.password), run.state.settings, spec.modules
        ) as source:
            source.delete_excluded_keys(spec.include_patterns, spec.exclude_patterns)
            run.expiring += source.client.info("keyspace").expiring_keys
            if conflict := sender.copy_functions(source.client, "REPLACE" if self.number else "FLUSH"):
                run.warn(
                    Finding(
                        "RESTORE_FUNCTION_CONFLICT",
                        f"The function libraries in the backup of {self.part.host} conflict with those in the backup "
                        f"of another shard and were not restored ({conflict})",
                        "Load them with FUNCTION LOAD.",
                    )
                )
            run.sent += sender.copy_keys_to_cluster(source.client, self.part.slots)
            sender.compare_sampled_values_with_backup(source.client, self.part.slots)


@dataclass(frozen=True)
class CompareData(ClusterRestoreStep):
    code, hazard = "RESTORE_VERIFY", HARMLESS

    def describe(self) -> str:
        return "count the keys of the cluster, and wait until all nodes have saved them"

    def apply(self, run: ClusterRun) -> None:
        self._wait_for_replicas(run)
        keys = run.sender.count_keys()
        # Keys with a TTL may have expired.
        if not 0 <= run.sent - keys <= run.expiring:
            raise Failed(
                Finding(
                    "RESTORE_KEY_COUNT_MISMATCH",
                    f"{run.spec.deployment.name} has {keys} keys after the restore, but {run.sent} keys were sent to "
                    "it from the backup",
                )
            )
        for endpoint in run.nodes.query_all_nodes().reachable:
            persist_data_to_disk(run.nodes.client(endpoint))

    def _wait_for_replicas(self, run: ClusterRun) -> None:
        """Wait until all reachable replicas have synchronized."""

        def list_lagging_replicas() -> list[str]:
            views = run.nodes.query_all_nodes().reachable
            return [
                each for each, view in views.items() if view.myself.primary_id and (view.syncing or not view.link_up)
            ]

        if behind := wait.until_empty(list_lagging_replicas, REPLICA_SYNC_TIMEOUT_SECONDS):
            problem = f"{run.nodes.hosts[behind[0]]} has not synchronized with its primary; see its log"
            raise Failed(Finding("RESTORE_REPLICA_SYNC_TIMEOUT", problem))


@dataclass(frozen=True)
class AllowWrites(ClusterRestoreStep):
    code, hazard = "RESTORE_ALLOW_WRITES", HARMLESS

    def describe(self) -> str:
        return "allow writes again"

    def apply(self, run: ClusterRun) -> None:
        run.unblock_writes()
