"""The steps that stop the writes on an external primary (source) and promote its follower."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property

from ...host import wait
from ...host.findings import Finding
from ...host.formatting import format_size
from ...host.quoting import format_extra_variable
from ...host.safety import HARMLESS, Effect, Hazard, Risk, Step
from .. import login, source, successor, topology, topology_queries, write_block
from ..backups import Baseline
from ..client import COMMAND_TIMEOUT_SECONDS, Client
from ..write_block import Block
from .spec import Monitor, PromotionSpec, PromotionState

CATCH_UP_SECONDS = 2
# The first pause outlasts the wait for the follower, and ends soon after a killed run.
SHORT_PAUSE_SECONDS = 5
# The last pause must never end by itself, because the source would then acknowledge the waiting writes.
LONG_PAUSE_SECONDS = 50 * 365 * 86400
REPLICAS_SECONDS = 10
MIN_REPLICAS = write_block.DIRECTIVE
STOPS_WRITES = Hazard(Effect.BLOCKS_WRITES, safeguard="This is the purpose of the operation, and a failure undoes it.")


class Servers:
    """The connections of a promotion. `endpoint` is that of the follower."""

    def __init__(self, spec: PromotionSpec, endpoint: str) -> None:
        self.spec = spec
        self.endpoint = endpoint
        self.follower = self.connect(endpoint, COMMAND_TIMEOUT_SECONDS)
        # The servers of the source's site that could not save the write block to their configuration files.
        self.unsaved: list[str] = []

    def connect_to_old_site(self, endpoint: str) -> contextlib.closing[source.SourceConnection]:
        host, port = endpoint.rsplit(" ", 1)
        return contextlib.closing(source.SourceConnection(replace(self.spec.source, host=host, port=int(port))))

    def connect(self, endpoint: str, seconds: float) -> Client:
        address, port = endpoint.split(" ")
        return login.connect_remote(address, port, [self.spec.password], seconds)

    def connect_to_sentinel(self, node: topology.Node) -> Client:
        passwords = self.spec.monitor.sentinel_passwords if self.spec.monitor else []
        return login.connect_remote(node.address, node.port, passwords, topology.TIMEOUT, sentinel=True)

    @cached_property
    def source(self) -> source.SourceConnection:
        return source.SourceConnection(self.spec.source)

    def catch_up(self) -> bool:
        """Return whether the follower reaches the source's current offset in time."""
        goal = topology_queries.parse_node_state(self.source.info("replication"))

        def has_caught_up() -> bool:
            own = topology_queries.parse_node_state(self.follower.info("replication"))
            return own.replication_id == goal.replication_id and own.offset >= goal.offset

        return goal.is_primary and wait.until(has_caught_up, CATCH_UP_SECONDS, 0.005)


PromotionStep = Step[PromotionSpec, PromotionState, Servers]


@dataclass(frozen=True)
class PauseWrites(PromotionStep):
    code, hazard = "PROMOTION_PAUSE_WRITES", STOPS_WRITES
    seconds: int

    def describe(self) -> str:
        duration = "until it is shut down" if self.seconds == LONG_PAUSE_SECONDS else f"for up to {self.seconds} s"
        return f"pause writes on the external primary {duration}"

    def apply(self, target: Servers) -> None:
        target.source.call("CLIENT", "PAUSE", self.seconds * 1000, "WRITE")


@dataclass(frozen=True)
class RejectWrites(PromotionStep):
    """Unlike a pause, this survives a restart, and does not make the source's Sentinels fail over."""

    code, hazard = "PROMOTION_REJECT_WRITES", STOPS_WRITES
    previous: int

    def describe(self) -> str:
        return "make the external primary reject writes, and rewrite its configuration file (CONFIG REWRITE)"

    def apply(self, target: Servers) -> None:
        target.source.call("CONFIG", "SET", MIN_REPLICAS, _add_block(self.previous))
        # The paused writes now fail. Without this command, they do so when the pause expires.
        target.source.try_command("CLIENT", "UNPAUSE")
        if target.source.try_command("CONFIG", "REWRITE"):
            target.unsaved.append(target.spec.source.endpoint)


@dataclass(frozen=True)
class RetireReplica(PromotionStep):
    """The block takes effect if the source's site fails over to this replica."""

    code, hazard = "PROMOTION_RETIRE_REPLICA", STOPS_WRITES
    endpoint: str
    previous: int

    def describe(self) -> str:
        return (
            f"make the external primary's replica {self.endpoint} reject writes after a failover, "
            "and rewrite its configuration file (CONFIG REWRITE)"
        )

    def apply(self, target: Servers) -> None:
        with target.connect_to_old_site(self.endpoint) as link:
            link.call("CONFIG", "SET", MIN_REPLICAS, _add_block(self.previous))
            if link.try_command("CONFIG", "REWRITE"):
                target.unsaved.append(self.endpoint)


def _add_block(value: int) -> int:
    return value if write_block.is_retired(value) else Block.PROMOTION.add_to(value)


@dataclass(frozen=True)
class CatchUp(PromotionStep):
    code, hazard = "PROMOTION_CATCH_UP", HARMLESS

    def describe(self) -> str:
        return "wait for equal replication offsets"

    def apply(self, target: Servers) -> None:
        if not target.catch_up():
            problem = f"the deployment has not caught up with the external primary within {CATCH_UP_SECONDS} s"
            raise TimeoutError(Finding("PROMOTION_NOT_IN_SYNC", problem))


@dataclass(frozen=True)
class Promote(PromotionStep):
    code, hazard = "PROMOTION_PROMOTE", Hazard(Effect.DESTROYS_DATA)
    host: str

    def describe(self) -> str:
        return f"promote {self.host}"

    def find_risks(self, spec: PromotionSpec, state: PromotionState) -> Iterator[Risk]:
        name = spec.deployment.name
        if state.source.problem:
            age = state.node.age
            contact = "has had no link to it since starting" if age is None else f"last had contact {age} s ago"
            yield Risk(
                "PROMOTION_SOURCE_UNREACHABLE",
                f"The external primary {spec.source} does not respond. {self.host} has {state.node.keys} keys and "
                f"{contact}. Writes that it has not received would be lost, as would all later writes to that server.",
                "Restore the connection, or make sure that the external primary stays down.",
                name,
            )
        elif not state.can_pause and state.source_min_replicas is None:
            yield Risk(
                "PROMOTION_SOURCE_WRITABLE",
                f"Cistern cannot stop the writes on {spec.source}, so writes after the promotion would be lost.",
                "Allow its user CLIENT PAUSE (Redis 6.2 or later) and CONFIG, or stop all its writers first.",
                name,
            )
        elif state.source_min_replicas is None and state.source_replicas:
            yield Risk(
                "PROMOTION_SOURCE_WRITABLE",
                f"Cistern can only pause {spec.source}. Sentinels may then promote its replica at "
                f"{min(state.source_replicas)}, and the writes that this replica accepts would be lost.",
                "Allow its user CONFIG, or first stop the Sentinels and replicas of that server.",
                name,
            )
        reference = {str(spec.source): state.source_clock}
        yield from successor.find_clock_obstacle(self.host, state.clock, reference, not state.source.problem)
        if 0 < state.maxmemory < state.needed_bytes:
            yield Risk(
                "REDIS_SOURCE_TOO_LARGE",
                f"The data on {self.host} needs {format_size(state.needed_bytes)} with the replication backlog and "
                f"buffers, but maxmemory is {format_size(state.maxmemory)}, so as a primary it "
                "would evict keys or reject writes.",
                f"{source.advise_maxmemory(state.needed_bytes)}, and run cistern.core.redis.",
                name,
            )
        if backup := find_backup_to_restore(spec, state.node):
            yield Risk(
                "PROMOTION_DATA_MISSING",
                f"{self.host} has {state.node.keys} keys, but backup {backup.id} has {backup.keys}. The external "
                "primary may have restarted without its data, which also empties this deployment.",
                "A restore needs a promoted deployment. To recover the keys, confirm the promotion, and run "
                f"{format_restore_command(spec, backup)} before you move the clients.",
                name,
            )

    def apply(self, target: Servers) -> None:
        port = target.endpoint.split(" ")[1] if target.spec.deployment.traits.linked else 0
        _record(target.follower, ("REPLICAOF", "NO", "ONE"), ("CONFIG", "SET", "replica-announce-port", port))


def find_backup_to_restore(spec: PromotionSpec, node: topology.NodeState) -> Baseline | None:
    """Return the last backup if the node is nearly empty. Clients soon write a few keys to an emptied source."""
    return spec.last_backup if spec.last_backup and node.keys * 10 < spec.last_backup.keys else None


def format_restore_command(spec: PromotionSpec, backup: Baseline) -> str:
    option = format_extra_variable("redis_restore_to", backup.id)
    return f"cistern.core.redis_restore -e cistern_target={spec.deployment.name} {option}"


def _record(client: Client, *commands: tuple[object, ...]) -> None:
    """Record the promotion on a member, and lift its write block. One transaction also runs `commands` and saves."""
    save = [("ACL", "SAVE")] if client.execute_command("CONFIG", "GET", "aclfile")[1] else []
    record = ("ACL", "SETUSER", source.PROMOTED.name, source.PROMOTED.rules)
    regular = write_block.remove(client.execute_command("CONFIG", "GET", MIN_REPLICAS)[1])
    reopen = ("CONFIG", "SET", MIN_REPLICAS, regular)
    client.execute_transaction(*commands, reopen, record, *save, ("CONFIG", "REWRITE"))


@dataclass(frozen=True)
class RecordOnReplicas(PromotionStep):
    code, hazard = "PROMOTION_RECORD", HARMLESS
    endpoints: list[str]

    def describe(self) -> str:
        return "wait for the replicas, and record the promotion on them"

    def apply(self, target: Servers) -> None:
        # REPLICAOF NO ONE disconnects them, but before Redis 7.2 a background save keeps the sockets open until it
        # ends (https://github.com/redis/redis/pull/11376).
        new_id = topology_queries.parse_node_state(target.follower.info("replication")).replication_id
        for endpoint in self.endpoints:
            with contextlib.suppress(*login.ERRORS):
                replica = target.connect(endpoint, topology.TIMEOUT)
                if topology_queries.parse_node_state(replica.info("replication")).replication_id != new_id:
                    replica.execute_command("CLIENT", "KILL", "TYPE", "master")
        # The primary may reject writes until they are back, and CONFIG REWRITE blocks a replica on a busy disk.
        wait.until(
            lambda: {*self.endpoints} <= {*topology_queries.parse_node_state(target.follower.info()).replicas},
            REPLICAS_SECONDS,
        )
        for endpoint in self.endpoints:
            # The next run gives the record to a replica that fails here, and reports one that does not reconnect.
            with contextlib.suppress(*login.ERRORS):
                _record(target.connect(endpoint, topology.TIMEOUT))


@dataclass(frozen=True)
class EnableFailover(PromotionStep):
    """Lets Sentinel clients find the primary at once. The tasks after the promotion repeat whatever fails here."""

    code = "PROMOTION_ENABLE_FAILOVER"
    hazard = Hazard(Effect.DESTROYS_DATA, safeguard="The replicas must first have all writes of the external primary.")
    monitor: Monitor
    sentinels: list[topology.Node]
    replicas: list[str]

    def describe(self) -> str:
        return f"make the Sentinels on {', '.join(node.host for node in self.sentinels)} monitor the new primary"

    def apply(self, target: Servers) -> None:
        goal = topology_queries.parse_node_state(target.follower.info("replication"))

        def has_caught_up(endpoint: str) -> bool:
            with contextlib.suppress(*login.ERRORS):
                own = topology_queries.parse_node_state(target.connect(endpoint, topology.TIMEOUT).info("replication"))
                return own.replication_id == goal.replication_id and own.offset >= goal.offset
            return False

        # A replica that is behind would still publish hello messages of the source's Sentinels.
        if not wait.until(lambda: all(map(has_caught_up, self.replicas)), REPLICAS_SECONDS):
            return
        name = target.spec.deployment.monitor_name
        options = {"auth-pass": self.monitor.auth_pass, **self.monitor.settings}
        add = ("SENTINEL", "MONITOR", name, *target.endpoint.split(" "), self.monitor.quorum)
        configure = ("SENTINEL", "SET", name, *(word for pair in options.items() for word in pair))
        for node in self.sentinels:
            with contextlib.suppress(*login.ERRORS):
                client = target.connect_to_sentinel(node)
                client.execute_command(*add)
                client.execute_pipeline([configure])
