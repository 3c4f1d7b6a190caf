"""The steps of a switchover and their risks."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass

from ...host import progress, wait
from ...host.errors import Failed
from ...host.findings import Finding
from ...host.formatting import format_size
from ...host.interruption import require_active_run
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from .. import current_primary, proxy, replica_sync, topology
from ..runtime import require_writable_config
from ..topology import Deployment, Node, NodeState
from ..write_block import Block
from .run import LONG_PAUSE, POLL_SECONDS, SHORT_PAUSE, Failover, Run, build_config_commands
from .spec import REPLICAS, TEMPORARY_OFFSET, SwitchoverState

# The time for replicas to catch up, for Sentinel to refresh INFO, and for all replicas to synchronize.
CATCH_UP_TIMEOUT_SECONDS, REFRESH_TIMEOUT_SECONDS, SYNC_TIMEOUT_SECONDS = 1.0, 30, 60
PROMOTES = Hazard(Effect.DESTROYS_DATA, "Writes stop until every candidate has caught up.")

SwitchoverStep = Step[Deployment, SwitchoverState, Run]

# -- Priorities and settings


@dataclass(frozen=True)
class DeprioritizeReplica(SwitchoverStep):
    code, hazard = "SWITCHOVER_DEPRIORITIZE_REPLICA", HARMLESS
    node: Node
    priority: int
    preferred: Sequence[Node]

    def describe(self) -> str:
        return (
            f"temporarily set replica-priority of {self.node.host} to {self.priority}, so that the Sentinels choose "
            f"{' or '.join(node.host for node in self.preferred)}"
        )

    def apply(self, target: Run) -> None:
        target.priorities[self.node.endpoint] = self.priority % TEMPORARY_OFFSET
        target.servers.command(self.node.endpoint, "CONFIG", "SET", "replica-priority", self.priority)


@dataclass(frozen=True)
class WaitForPriorities(SwitchoverStep):
    """Waits until a Sentinel reports the `priorities` by endpoint."""

    code, hazard = "SWITCHOVER_WAIT_FOR_PRIORITIES", HARMLESS
    sentinel: Node
    priorities: dict[str, int]

    def describe(self) -> str:
        return "wait until the Sentinels see the new priorities"

    def apply(self, target: Run) -> None:
        with target.servers.hasten_sentinel(self.sentinel.endpoint):
            for _elapsed in wait.poll(REFRESH_TIMEOUT_SECONDS):
                known = target.servers.list_known_replicas(self.sentinel.endpoint)
                if self.priorities.items() <= {endpoint: each.priority for endpoint, each in known.items()}.items():
                    return
        raise Failed(
            Finding(
                "SWITCHOVER_PRIORITY_TIMEOUT",
                f"the Sentinel on {self.sentinel.host} has not seen the new replica priorities after "
                f"{REFRESH_TIMEOUT_SECONDS} s",
            )
        )


@dataclass(frozen=True)
class RestorePriority(SwitchoverStep):
    code, hazard = "SWITCHOVER_RESTORE_PRIORITY", HARMLESS
    node: Node
    priority: int

    def describe(self) -> str:
        return f"set replica-priority of {self.node.host} back to {self.priority}"

    def apply(self, target: Run) -> None:
        target.restore_priority(self.node.endpoint, self.priority)


@dataclass(frozen=True)
class RestoreSetting(SwitchoverStep):
    """Undoes a temporary setting that an interrupted switchover has left on a server, and unpauses its writes."""

    code, hazard = "SWITCHOVER_RESTORE_SETTING", HARMLESS
    node: Node
    setting: str
    value: int

    def describe(self) -> str:
        return f"set {self.setting} of {self.node.host} back to {self.value}"

    def apply(self, target: Run) -> None:
        endpoint = self.node.endpoint
        target.servers.execute_and_save(
            endpoint, *build_config_commands({self.setting: self.value}), *target.build_unpause_commands(endpoint)
        )
        target.settings[endpoint][self.setting] = self.value


# -- Stopping writes


@dataclass(frozen=True)
class StopWrites(SwitchoverStep):
    """`candidate` will be promoted. Under Sentinel, `coordinator` will run the failover, and may choose another."""

    node: Node
    coordinator: Node | None = None
    candidate: Node | None = None

    def prepare(self, run: Run) -> None:
        self._wait_for_save(run)
        if self.candidate and not self.coordinator:
            # Without Sentinel, a primary that restarted as a replica would leave the deployment without a primary.
            with closing(run.servers.connect(self.candidate.endpoint, REFRESH_TIMEOUT_SECONDS)) as client:
                require_writable_config(self.candidate.host, client)
        drain_seconds = proxy.DRAIN_SECONDS if run.state.is_proxied else 0
        self._wait_for_sentinel_poll(run, max(0, 600 - round(drain_seconds * 1000)))
        require_active_run()
        if drain_seconds:
            run.drain_proxies()
        run.disable_replication_pings(self.node.endpoint)
        run.began = time.monotonic()

    def _wait_for_save(self, run: Run) -> None:
        """Continue also if the save stalls. ResumeWrites then reports it."""
        work = None
        for _elapsed in progress.follow(lambda: {run.old: work}, 1):
            if not (work := run.query_blocking_save()):
                return
            require_active_run()

    def _wait_for_sentinel_poll(self, run: Run, age: int) -> None:
        """Delay the failover until shortly before Sentinel's next INFO poll, to keep the write pause short.

        Writes stay paused until Sentinel sees the promotion in an INFO reply. Sentinel polls once per second, and the
        promotion takes 0.2 s. A failover that starts 0.6 to 0.7 s after one poll is therefore complete just before the
        next. This returns `age` milliseconds after a poll.
        """
        if not self.coordinator or not self.candidate:
            return
        with run.servers.hasten_sentinel(self.coordinator.endpoint):
            for _elapsed in wait.poll(REFRESH_TIMEOUT_SECONDS, POLL_SECONDS):
                replica = run.servers.list_known_replicas(self.coordinator.endpoint).get(self.candidate.endpoint)
                if not replica or age <= replica.age <= age + 80:
                    return


@dataclass(frozen=True)
class PauseWrites(StopWrites):
    code = "SWITCHOVER_PAUSE_WRITES"
    hazard = Hazard(Effect.BLOCKS_WRITES, "The server ends the pause after a timeout.")

    def describe(self) -> str:
        return f"pause writes on {self.node.host}"

    def apply(self, target: Run) -> None:
        self.prepare(target)
        target.paused = True
        target.servers.command(self.node.endpoint, "CLIENT", "PAUSE", SHORT_PAUSE, "WRITE")


@dataclass(frozen=True)
class RejectWrites(StopWrites):
    """For Redis 6.0, which cannot pause only writes."""

    code = "SWITCHOVER_REJECT_WRITES"
    hazard = Hazard(Effect.BLOCKS_WRITES, "The rollback or the next run restores min-replicas-to-write.")

    def describe(self) -> str:
        return f"block writes on {self.node.host}"

    def apply(self, target: Run) -> None:
        self.prepare(target)
        endpoint = self.node.endpoint
        target.set_min_replicas_to_write(endpoint, Block.SWITCHOVER.add_to(target.settings[endpoint][REPLICAS]))
        target.deny_scripts(endpoint)


@dataclass(frozen=True)
class WaitForOffset(SwitchoverStep):
    code = "SWITCHOVER_WAIT_FOR_OFFSET"
    hazard = Hazard(Effect.BLOCKS_WRITES, "The server ends the extended pause after a timeout.")
    replicas: Sequence[Node]

    def describe(self) -> str:
        hosts = ", ".join(node.host for node in self.replicas)
        return f"wait until {hosts} {'have' if len(self.replicas) > 1 else 'has'} caught up"

    def apply(self, target: Run) -> None:
        self._wait(target)
        if target.paused:
            # The short pause may have expired if this host stalled. Extend it, then check the offsets again.
            target.servers.command(target.old, "CLIENT", "PAUSE", LONG_PAUSE, "WRITE")
            target.set_min_replicas_to_write(target.old, 1)
            target.deny_scripts(target.old)
        self._wait(target)

    def _wait(self, run: Run) -> None:
        primary, deadline = run.servers.query_instance_state(run.old), time.monotonic() + CATCH_UP_TIMEOUT_SECONDS
        if not primary.is_primary:
            raise Failed(Finding("SWITCHOVER_PRIMARY_DEMOTED", f"{run.hosts[run.old]} is no longer primary"))
        for node in self.replicas:
            for _elapsed in wait.poll(deadline - time.monotonic(), POLL_SECONDS):
                state = run.servers.query_instance_state(node.endpoint)
                behind = primary.offset - state.offset
                if state.is_replica and state.replication_id == primary.replication_id and behind <= 0:
                    break
            else:
                raise Failed(
                    Finding(
                        "SWITCHOVER_CATCH_UP_TIMEOUT",
                        f"the replica did not catch up within {CATCH_UP_TIMEOUT_SECONDS:.0f} s after writes were "
                        f"paused: {node.host} is {format_size(behind)} behind {run.hosts[run.old]}",
                    )
                )


# -- Changing roles


@dataclass(frozen=True)
class StartFailover(SwitchoverStep):
    code, hazard = "SWITCHOVER_START_FAILOVER", PROMOTES
    coordinator: Node
    candidates: Sequence[Node]

    def describe(self) -> str:
        hosts = ", ".join(node.host for node in self.candidates)
        return f"fail over to {hosts if len(self.candidates) == 1 else f'the best of {hosts}'}"

    def find_risks(self, spec: Deployment, state: SwitchoverState) -> Iterator[Risk]:
        for node in self.candidates:
            yield from state.find_obstacles(spec, node)

    def apply(self, target: Run) -> None:
        target.failover = Failover(self.coordinator, self.candidates)
        name = target.servers.deployment.monitor_name
        target.servers.run_sentinel_command(self.coordinator.endpoint, "FAILOVER", name)
        target.wait_for_failover(target.failover)
        if not target.new:
            raise Failed(Finding("SWITCHOVER_ABORTED_BY_SENTINEL", "the Sentinel aborted the failover; see its log"))


@dataclass(frozen=True)
class PromoteReplica(SwitchoverStep):
    code, hazard = "SWITCHOVER_PROMOTE_REPLICA", PROMOTES
    node: Node

    def describe(self) -> str:
        return f"promote {self.node.host}"

    def find_risks(self, spec: Deployment, state: SwitchoverState) -> Iterator[Risk]:
        yield from state.find_obstacles(spec, self.node)

    def apply(self, target: Run) -> None:
        endpoint = target.promoted = self.node.endpoint
        target.set_min_replicas_to_write(endpoint, 1)
        target.servers.execute_and_save(endpoint, ["REPLICAOF", "NO", "ONE"])
        if not target.servers.query_instance_state(endpoint).is_primary:
            raise Failed(Finding("SWITCHOVER_PROMOTION_FAILED", f"{self.node.host} did not become primary"))


@dataclass(frozen=True)
class ForcePromotion(SwitchoverStep):
    code, hazard = "SWITCHOVER_FORCE_PROMOTION", Hazard(Effect.DESTROYS_DATA)
    node: Node
    lost: Node

    def describe(self) -> str:
        return f"promote {self.node.host} in place of {self.lost.host}, which is down"

    def find_risks(self, spec: Deployment, state: SwitchoverState) -> Iterator[Risk]:
        own = state.nodes[self.node.endpoint]
        replicas = {endpoint: each.offset for endpoint, each in state.nodes.items() if each.is_replica}
        newest = max(replicas, key=lambda endpoint: replicas[endpoint])
        if not own.is_replica or replicas[newest] > own.offset:
            yield Risk(
                "SWITCHOVER_TARGET_BEHIND",
                f"{spec.hosts[newest]} has writes that {self.node.host} lacks.",
                f"Promote {spec.hosts[newest]} instead, and switch over afterwards.",
            )
        yield from state.find_obstacles(spec, self.node)
        yield Risk(
            "REDIS_PRIMARY_UNREACHABLE",
            f"The primary {self.lost.host} does not respond. Promoting {self.node.host} ({own.keys} keys) loses the "
            "writes that have not reached it.",
            "Start the primary, or make sure that its machine stays off.",
            self.lost.host,
        )

    def apply(self, target: Run) -> None:
        target.servers.execute_and_save(self.node.endpoint, ["REPLICAOF", "NO", "ONE"])
        # No writes were paused, and a rollback cannot reach the previous primary.
        target.new, target.took = self.node.endpoint, 0


@dataclass(frozen=True)
class ForceFailover(ForcePromotion):
    """The Sentinel `coordinator` promotes the replica, and reconfigures the others."""

    coordinator: Node

    def apply(self, target: Run) -> None:
        StartFailover(self.coordinator, []).apply(target)
        target.took = 0


@dataclass(frozen=True)
class AttachReplica(SwitchoverStep):
    code, hazard = "SWITCHOVER_ATTACH_REPLICA", Hazard(Effect.DESTROYS_DATA)
    node: Node
    # None if Sentinel chooses it.
    primary: Node | None

    def describe(self) -> str:
        return f"make {self.node.host} a replica of {self.primary.host if self.primary else 'the new primary'}"

    def find_risks(self, spec: Deployment, state: SwitchoverState) -> Iterator[Risk]:
        own, source = state.nodes[self.node.endpoint], state.nodes[state.primary]
        if state.primary in (self.node.endpoint, own.upstream):
            return
        shared_ids = {own.replication_id, own.previous_id} & {source.replication_id, source.previous_id}
        # Under Sentinel, hello messages advance the offset of every primary, and Sentinel demotes the instance anyway.
        has_forked = not spec.traits.has_sentinels and _has_diverged_writes(own, source)
        if not shared_ids - {None, "0" * 40} or own.offset > source.offset or has_forked:
            yield Risk(
                "SWITCHOVER_INSTANCE_DIVERGED",
                f"{self.node.host} is not a replica of {spec.hosts[state.primary]} and may hold writes that the "
                "primary lacks.",
                "Run cistern.core.redis first, which reports the data that this server would lose as a replica.",
            )

    def apply(self, target: Run) -> None:
        if target.promoted and self.node.endpoint == target.old:
            # From here on, the switchover cannot be rolled back.
            target.new, target.promoted = target.promoted, None
        target.attach_replica(self.node.endpoint, target.new or (self.primary.endpoint if self.primary else target.old))


def _has_diverged_writes(state: NodeState, source: NodeState) -> bool:
    """Whether an instance has received writes since its replication history diverged from that of `source`.

    The point of divergence is the second_repl_offset of whichever server was promoted.
    """
    if state.replication_id == source.replication_id:
        return False
    forks = [
        one.fork_offset
        for one, other in ((state, source), (source, state))
        if one.previous_id in (other.replication_id, other.previous_id)
    ]
    return state.offset >= min(forks, default=0)


# -- Resuming writes


@dataclass(frozen=True)
class ResumeWrites(SwitchoverStep):
    """Ends the write pause on the old primary once the new one is ready, waiting at most 0.5 s for that."""

    code, hazard = "SWITCHOVER_RESUME_WRITES", HARMLESS
    node: Node
    # The length of the pause, in the report of an applied step.
    seconds: float | None = None

    def describe(self) -> str:
        return "resume writes" + (f" after {self.seconds:.1f} s" if self.seconds is not None else "")

    def apply(self, target: Run) -> None:
        wait.until(lambda: _is_new_primary_ready(target), 0.5, POLL_SECONDS)
        target.disconnect_clients_and_resume_writes(self.node.endpoint)
        target.paused = False
        target.took = time.monotonic() - (target.began or time.monotonic())
        for endpoint in list(target.changed):
            target.restore_settings(endpoint)
        if target.query_blocking_save():
            problem = f"{self.node.host} is saving its data, so clients that bypass the proxy may wait until it ends"
            remedy = "Restart the applications that do not reconnect"
            target.servers.warn(self.node.endpoint, Finding("SWITCHOVER_CLIENTS_STALLED", problem, remedy))


def _is_new_primary_ready(run: Run) -> bool:
    """Whether all Sentinels report the new primary and, if min-replicas-to-write is set, it has a replica."""
    primary = run.new or run.old
    required = min(1, run.get_original_setting(primary, REPLICAS))
    is_reported = all(each == primary for each in run.query_reported_primaries())
    return is_reported and len(run.servers.query_instance_state(primary).replicas) >= required


@dataclass(frozen=True)
class WaitForSync(SwitchoverStep):
    code, hazard = "SWITCHOVER_WAIT_FOR_SYNC", HARMLESS

    def describe(self) -> str:
        return "wait until all replicas are in sync"

    def apply(self, target: Run) -> None:
        primary, deployment = target.new or target.old, target.servers.deployment
        seen = topology.View()
        polls = progress.follow(lambda: replica_sync.list_sync_work(seen), SYNC_TIMEOUT_SECONDS)
        for _elapsed in polls:
            seen = target.servers.query_deployment_state()
            decision = current_primary.determine_primary(deployment, seen)
            running = {at: each for at, each in seen.nodes.items() if at not in target.state.down}
            problems = replica_sync.find_replication_problems(deployment, topology.View(running), primary)
            if decision.settled and decision.primary == primary and not problems:
                return
        if not problems:
            reason = decision.reason
            problems = [reason if isinstance(reason, Finding) else Finding("SWITCHOVER_SYNC_TIMEOUT", reason.value)]
        cause = Finding.from_error("SWITCHOVER_SYNC_TIMEOUT", Failed(*problems))
        raise Failed(Finding(cause.code, f"{cause.text} after {SYNC_TIMEOUT_SECONDS} s without progress"))
