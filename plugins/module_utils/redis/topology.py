"""The members of a deployment and the state that they report. Queries them, and determines the primary.

An endpoint is the "address port" at which other members reach an instance or a Sentinel.
"""

from __future__ import annotations

import dataclasses
import enum
import functools
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Literal

from ..host import progress, versions, wait
from ..host.endpoint import Endpoint
from ..host.findings import Finding, Severity, format_all
from ..host.formatting import format_size
from . import connection, modes, replies, write_block
from .connection import Client, RedisError, parse_pairs
from .info import Info

# Seconds. Replies take milliseconds, and an unreachable host must not delay the run.
TIMEOUT = 2
MAX_LAG_BYTES = 1 << 20
# The address that the start guard announces while it downloads the data of a temporarily promoted replica.
DOWNLOAD_ADDRESS = "cistern-start-guard"
# The port that a member announces to an external primary. Nothing listens there, so that primary's Sentinels can
# neither promote nor reconfigure the member. They remember its endpoint, also after a promotion.
FOLLOWER_PORT = 1
SYNC_REMEDY = (
    "See the logs of the primary and the replica. If the full synchronization keeps restarting, raise "
    "client-output-buffer-limit for replicas."
)


@functools.cache
def normalize_endpoint(address: str, port: int | str) -> str:
    """Return the normalized endpoint, "address port"."""
    return Endpoint(address, int(port)).format_for_comparison()


@dataclass(frozen=True)
class Node:
    """A Redis instance or a Sentinel in the inventory."""

    host: str
    address: str
    port: int
    # Its second endpoint (plaintext or TLS), which other members may still use during a TLS migration.
    other: str | None = None

    @property
    def endpoint(self) -> str:
        return normalize_endpoint(self.address, self.port)


@dataclass(frozen=True)
class Deployment:
    """The members and mode of a Redis deployment."""

    name: str
    mode: str
    nodes: list[Node]
    sentinels: list[Node] = field(default_factory=list)
    # The name under which Sentinels monitor it, if that differs from `name`.
    monitor: str = ""
    # One of tls.LEVELS.
    tls: str = "off"
    # The endpoints of the local instance, and of the primary of a new deployment.
    me: str | None = None
    initial: str | None = None
    # Replicas per primary, in a cluster.
    replicas: int = 0

    @property
    def traits(self) -> modes.Mode:
        return modes.get_mode_by_name(self.mode)

    @property
    def monitor_name(self) -> str:
        return self.monitor or self.name

    @property
    def hosts(self) -> dict[str, str]:
        """The inventory host of each instance, by endpoint."""
        return {node.endpoint: node.host for node in self.nodes}


@dataclass(frozen=True)
class NodeState:
    """The role, replication state and key count that a Redis instance reports in INFO.

    Offsets are bytes of the replication stream. An unreachable instance has only `error`.
    """

    is_reachable: bool = True
    error: str = ""
    # Whether it is unreachable although it is running: it rejects the login, or rejects or closes the connection.
    is_refusing: bool = False
    # The error reply that makes it unreachable, if any.
    reply: str = ""
    role: Literal["primary", "replica"] | None = None
    # The endpoint of a replica's primary.
    upstream: str | None = None
    # The endpoint of the external primary that it follows; see read_node_state().
    source: str | None = None
    is_link_up: bool = False
    is_syncing: bool = False
    is_loading: bool = False
    offset: int = 0
    keys: int = 0
    # See DataSet in data_sets.py.
    replication_id: str | None = None
    previous_id: str | None = None
    fork_offset: int = -1
    expired: int = 0
    age: int | None = None
    uptime: int = 0
    restores_id: bool = False
    # Whether it is a primary only while a start guard downloads its data.
    is_recovery_source: bool = False
    priority: int = 100
    # Its min-replicas-to-write, with any write block. Only read_node_state() sets it.
    min_replicas: int = 0
    # The endpoints of its online replicas.
    replicas: list[str] = field(default_factory=list)
    version: str = ""
    run_id: str = ""
    work: progress.Work | None = None

    @staticmethod
    def unreachable(error: object) -> NodeState:
        reply = str(error) if isinstance(error, (RedisError, connection.WrongPassword)) else ""
        is_closed = isinstance(error, connection.NoResponse) and error.is_closed
        is_refusing = is_closed or isinstance(error, (connection.Rejected, connection.WrongPassword))
        return NodeState(is_reachable=False, error=str(error), is_refusing=is_refusing, reply=reply)

    @property
    def is_primary(self) -> bool:
        return self.is_reachable and self.role == "primary"

    @property
    def is_replica(self) -> bool:
        return self.is_reachable and self.role == "replica"

    @property
    def is_suspended(self) -> bool:
        """Whether it is a replica with the start guard's temporary priority; see start_guard/candidacy.py."""
        return self.is_replica and self.age is None and not self.priority

    @property
    def is_cut_off(self) -> bool:
        """Whether it follows an external primary without a link. No replica can then connect to it (NOMASTERLINK)."""
        return bool(self.source) and not (self.is_link_up or self.is_syncing or self.is_loading)


@dataclass(frozen=True)
class SentinelState:
    """The state of one monitor in a Sentinel. `primary` is None if the Sentinel is unreachable or lacks the monitor."""

    is_reachable: bool = True
    error: str = ""
    primary: str | None = None
    flags: list[str] = field(default_factory=list)
    replicas: list[str] = field(default_factory=list)
    # The error of SENTINEL CKQUORUM. Only a switchover and the health check query it.
    quorum_error: str = ""


@dataclass(frozen=True)
class View:
    """The states of a deployment's instances and Sentinels, by endpoint."""

    nodes: dict[str, NodeState] = field(default_factory=dict)
    sentinels: dict[str, SentinelState] = field(default_factory=dict)


class Reason(enum.Enum):
    """The evidence for a Decision."""

    NAMED_BY_SENTINELS = "the Sentinels report it as the primary"
    HAS_REPLICAS = "it has replicas"
    PROMOTED = "it was promoted"
    AWAITED_BY_REPLICAS = "the replicas are waiting for an unreachable primary"
    ONLY_ONE_WITH_KEYS = "it is the only instance with keys"
    NEW_DEPLOYMENT = "no primary exists yet"


@dataclass(frozen=True)
class Decision:
    """The result of determining which instance is a deployment's primary."""

    # An endpoint, or None if the primary is unknown.
    primary: str | None
    # False while the primary is about to change.
    settled: bool
    # A Finding if a problem prevents a decision.
    reason: Reason | Finding
    # The endpoint that the Sentinels report, whether settled or not.
    named: str | None = None
    # Whether that primary is down while no replica could replace it, so that only its start settles the question.
    awaits_start: bool = False

    @property
    def finding(self) -> Finding:
        """The explanation for an unknown or unsettled primary."""
        if isinstance(self.reason, Finding):
            return self.reason
        return Finding("REDIS_PRIMARY_UNKNOWN", self.reason.value).as_warning()


# -- Observation


def query_deployment_state(
    deployment: Deployment, passwords: Sequence[str], sentinel_passwords: Sequence[str], own: NodeState | None = None
) -> View:
    """Query all instances and Sentinels in parallel.

    `own` is the state of the local instance, which is not queried, or None if it is stopped.
    """
    nodes = [node for node in deployment.nodes if node.endpoint != deployment.me]
    with ThreadPoolExecutor(max_workers=16) as pool:
        states = pool.map(lambda node: query_instance_state(node, passwords), nodes)
        sentinels = pool.map(
            # During a password change, a Sentinel may still use the instances' password.
            lambda each: query_sentinel_state(each, deployment.monitor_name, [*sentinel_passwords, *passwords]),
            deployment.sentinels,
        )
        found = {node.endpoint: state for node, state in zip(nodes, states)}
        found_sentinels = {each.endpoint: state for each, state in zip(deployment.sentinels, sentinels)}
    if deployment.me:
        found[deployment.me] = own or NodeState.unreachable("it is not running")
    return use_inventory_endpoints(View(found, found_sentinels), deployment)


def query_instance_state(node: Node, passwords: Sequence[str]) -> NodeState:
    try:
        return read_node_state(connection.connect_remote(node.address, node.port, passwords, TIMEOUT))
    except connection.ERRORS as error:
        return NodeState.unreachable(error)


def read_node_state(client: Client, info: Info | None = None) -> NodeState:
    """Return an instance's state within its deployment, where the follower of an external primary is the primary."""
    info = info or client.info()
    state = dataclasses.replace(parse_node_state(info), min_replicas=query_min_replicas(client, info))
    may_follow = state.is_replica and state.priority == 0
    if may_follow and str(FOLLOWER_PORT) in client.execute_command("CONFIG", "GET", "replica-announce-port"):
        return dataclasses.replace(state, role="primary", upstream=None, source=state.upstream)
    return state


def query_min_replicas(client: Client, info: Info) -> int:
    """Return min-replicas-to-write, or 0 if the server does not enforce it."""
    if "min_slaves_good_slaves" not in info:
        return 0
    return int(client.execute_command("CONFIG", "GET", write_block.DIRECTIVE)[1])


def explain_following(name: str) -> Finding:
    """Return the refusal of an operation that needs a writable primary."""
    return Finding(
        "REDIS_SOURCE_NOT_PROMOTED",
        f"this operation is not possible while {name} follows an external primary",
        f"First run cistern.core.redis_promote -e cistern_target={name}",
    )


def parse_node_state(info: Info) -> NodeState:
    """Extract an instance's role, replication state and key count from its INFO reply."""
    uptime = info.get_int("uptime_in_seconds", 0)
    age = info.get_int("master_link_down_since_seconds", info.get_int("master_last_io_seconds_ago", 0))
    return NodeState(
        role="primary" if info.is_primary else "replica",
        upstream=info.upstream,
        is_link_up=info.is_link_up,
        is_syncing=info.is_syncing,
        is_loading=info.is_loading,
        offset=info.get_int("master_repl_offset" if info.is_primary else "slave_repl_offset"),
        keys=info.keys,
        replication_id=info.fields.get("master_replid"),
        previous_id=info.fields.get("master_replid2"),
        fork_offset=info.get_int("second_repl_offset", -1),
        expired=sum(info.get_int(name, 0) for name in ("expired_keys", "evicted_keys", "rdb_last_load_keys_expired")),
        # A replica that never had a link reports -1, or before Redis 6.2 the Unix time.
        age=age if 0 <= age <= uptime + 1 else None,
        uptime=uptime,
        restores_id=versions.parse(info.version) >= (7,) and not info.is_set("aof_enabled"),
        is_recovery_source=any(each.address == DOWNLOAD_ADDRESS for each in info.replicas),
        priority=info.get_int("slave_priority", 100),
        replicas=[each.endpoint for each in info.replicas if each.is_online],
        version=info.version,
        run_id=info.get_text("run_id", ""),
        work=info.sync_work,
    )


def query_sentinel_state(sentinel: Node, name: str, passwords: Sequence[str]) -> SentinelState:
    """Query a Sentinel for the primary, flags and replicas of the monitor `name`."""
    try:
        client = connection.connect_remote(sentinel.address, sentinel.port, passwords, TIMEOUT, sentinel=True)
        try:
            state = parse_pairs(client.execute_command("SENTINEL", "MASTER", name))
        except RedisError:
            return SentinelState()
        return SentinelState(
            primary=normalize_endpoint(state["ip"], state["port"]),
            flags=state["flags"].split(","),
            replicas=list(list_replicas_or_sentinels(client, "REPLICAS", name)),
        )
    except connection.ERRORS as error:
        return SentinelState(is_reachable=False, error=str(error))


def list_replicas_or_sentinels(
    client: Client, kind: Literal["REPLICAS", "SENTINELS"], name: str
) -> dict[str, list[str]]:
    """Return {endpoint: flags} from SENTINEL REPLICAS or SENTINEL SENTINELS."""
    return parse_member_flags(map(parse_pairs, client.execute_command("SENTINEL", kind, name)))


def parse_member_flags(members: Iterable[Mapping[str, str]]) -> dict[str, list[str]]:
    """Omit snapshot downloads (port 0) and followers: Sentinel lists them as replicas, but can never promote them."""
    found = (each for each in members if int(each["port"]) > FOLLOWER_PORT)
    return {normalize_endpoint(each["ip"], each["port"]): each["flags"].split(",") for each in found}


def check_quorum(client: Client, name: str) -> str:
    """Return the error of SENTINEL CKQUORUM, or "" if a failover is possible."""
    try:
        client.execute_command("SENTINEL", "CKQUORUM", name)
        return ""
    except RedisError as error:
        return str(error)


def map_other_endpoints(nodes: Iterable[Node]) -> dict[str, str]:
    """Return {second endpoint: endpoint in the inventory} for each instance that has a plaintext and a TLS port."""
    return {node.other: node.endpoint for node in nodes if node.other}


def use_inventory_endpoints(view: View, deployment: Deployment) -> View:
    """Return a deployment's state with each instance's port (TLS or plaintext) replaced by its inventory port."""
    declared = map_other_endpoints(deployment.nodes)
    if not declared:
        return view

    def convert(endpoint: str) -> str:
        return declared.get(endpoint, endpoint)

    nodes = {
        endpoint: dataclasses.replace(
            state, upstream=state.upstream and convert(state.upstream), replicas=[*map(convert, state.replicas)]
        )
        for endpoint, state in view.nodes.items()
    }
    sentinels = {
        endpoint: dataclasses.replace(
            state, primary=state.primary and convert(state.primary), replicas=[*map(convert, state.replicas)]
        )
        for endpoint, state in view.sentinels.items()
    }
    return View(nodes, sentinels)


# -- Evaluation


def determine_primary(deployment: Deployment, seen: View) -> Decision:
    """Determine which instance is the primary: from the Sentinels' reports, or else from the instances' roles.

    Only a new deployment uses the inventory's initial primary.
    """
    if monitoring := [state for state in seen.sentinels.values() if state.primary]:
        return _determine_primary_from_sentinels(deployment, seen, monitoring)
    return _determine_primary_from_instances(deployment, seen)


def has_only_barred_replicas(states: Iterable[NodeState]) -> bool:
    """Whether there are replicas, and all have the priority 0. Before the first link, that is the start guard's."""
    replicas = [each for each in states if each.is_replica]
    return bool(replicas) and all(not each.priority and each.age is not None for each in replicas)


def _determine_primary_from_sentinels(deployment: Deployment, seen: View, monitoring: list[SentinelState]) -> Decision:
    name, hosts = deployment.name, deployment.hosts
    primaries = sorted({state.primary for state in monitoring if state.primary})
    reported = ", ".join(hosts.get(each, each) for each in primaries)
    if any("failover_in_progress" in state.flags for state in monitoring):
        problem = f"a failover of {name} is in progress"
        return Decision(None, False, Finding("SENTINEL_FAILOVER_IN_PROGRESS", problem).as_warning())
    if len(primaries) > 1:
        problem = f"the Sentinels of {name} do not agree on the primary: {reported}"
        return Decision(None, False, Finding("SENTINEL_PRIMARY_DISAGREEMENT", problem).as_warning())
    primary = primaries[0]
    if primary not in seen.nodes:
        problem = f"the Sentinels of {name} report the primary {primary}, which is not in the inventory"
        return Decision(None, True, Finding("SENTINEL_PRIMARY_NOT_IN_INVENTORY", problem).as_warning())
    state = seen.nodes[primary]
    if state.is_reachable and not state.is_primary:
        problem = f"the Sentinels of {name} report {reported} as the primary, but it is still a replica"
        return Decision(None, False, Finding("SENTINEL_PROMOTION_PENDING", problem).as_warning())
    if state.is_refusing and not any("s_down" in each.flags for each in monitoring):
        refusal = Finding(
            "REDIS_PRIMARY_REFUSING",
            f"the primary {reported} of {name} refuses new connections ({state.error}). The Sentinels still reach it, "
            "so they do not fail over",
            replies.suggest_remedy(state.reply),
        )
        return Decision(None, False, refusal.as_warning(), primary)
    if not state.is_reachable and has_only_barred_replicas(seen.nodes.values()):
        barred = Finding(
            "REDIS_NO_PROMOTABLE_REPLICA",
            f"the primary {reported} of {name} is unreachable ({state.error}), and no replica can be promoted, because "
            "each has replica-priority 0",
            "Repair the primary, or run CONFIG SET replica-priority 100 on a replica",
        )
        return Decision(None, False, barred.as_warning(), primary)
    if not state.is_reachable:
        # This also applies before the Sentinels have noticed the failure.
        awaits_start = not any(each.is_replica and (each.priority or each.is_loading) for each in seen.nodes.values())
        outlook = "no replica can take over yet" if awaits_start else "a failover is expected"
        problem = f"the primary {reported} of {name} is unreachable ({state.error}), and {outlook}"
        return Decision(None, False, Finding("SENTINEL_FAILOVER_PENDING", problem).as_warning(), primary, awaits_start)
    return Decision(primary, True, Reason.NAMED_BY_SENTINELS, primary)


def _determine_primary_from_instances(deployment: Deployment, seen: View) -> Decision:
    nodes = {endpoint: state for endpoint, state in seen.nodes.items() if state.is_reachable}
    if any(state.is_recovery_source for state in nodes.values()):
        problem = f"the primary of {deployment.name} is recovering its data from a replica before it starts"
        return Decision(None, False, Finding("REDIS_RECOVERY_IN_PROGRESS", problem).as_warning())
    upstreams = {state.upstream for state in nodes.values() if state.is_replica}
    primaries = [endpoint for endpoint, state in nodes.items() if state.is_primary]
    followed = [endpoint for endpoint in primaries if endpoint in upstreams or nodes[endpoint].replicas]
    followed = followed or [endpoint for endpoint in primaries if nodes[endpoint].source]
    if len(followed) > 1:
        hosts = [deployment.hosts[endpoint] for endpoint in sorted(followed)]
        split_brain = Finding(
            "REDIS_MULTIPLE_PRIMARIES",
            f"{deployment.name} has more than one primary, each with its own replicas: {' and '.join(hosts)}",
            "Make one primary a replica of the other",
            values={"hosts": hosts},
        )
        return Decision(None, False, split_brain)
    if followed:
        return Decision(followed[0], True, Reason.HAS_REPLICAS)
    if upstreams:
        # The replicas' primary is unreachable. A primary that shares their replication ID was promoted in its place.
        waiting = {state.replication_id for state in nodes.values() if state.is_replica}
        promoted = [each for each in primaries if waiting & {nodes[each].replication_id, nodes[each].previous_id}]
        if len(promoted) == 1:
            return Decision(promoted[0], True, Reason.PROMOTED)
        known = upstreams & set(seen.nodes)
        return Decision(known.pop() if len(known) == 1 else None, True, Reason.AWAITED_BY_REPLICAS)
    with_keys = [endpoint for endpoint in primaries if nodes[endpoint].keys]
    if len(with_keys) == 1:
        return Decision(with_keys[0], True, Reason.ONLY_ONE_WITH_KEYS)
    return Decision(deployment.initial, True, Reason.NEW_DEPLOYMENT)


def find_replication_problems(
    deployment: Deployment, seen: View, primary: str | None, behind: float = MAX_LAG_BYTES
) -> list[Finding]:
    """Return the replication problems that make a restart or switchover unsafe.

    A replica is in sync if it has loaded its data, its link is up, and it lags by at most `behind` bytes. The value
    `host` of each finding is the affected instance.
    """
    hosts = deployment.hosts
    if primary is None or primary not in seen.nodes or not seen.nodes[primary].is_primary:
        host = primary and hosts.get(primary, primary)
        problem = f"the primary {host} is unreachable or is no longer a primary"
        return [Finding("REDIS_PRIMARY_UNAVAILABLE", problem, values={"host": host})]
    return [
        dataclasses.replace(found, severity=Severity.WARNING, values={"host": hosts[endpoint]})
        for endpoint in seen.nodes
        if endpoint != primary and (found := _check_replica(hosts, seen, endpoint, primary, behind))
    ]


def _check_replica(hosts: Mapping[str, str], seen: View, replica: str, primary: str, behind: float) -> Finding | None:
    host, state = hosts[replica], seen.nodes[replica]
    if not state.is_reachable:
        return Finding("REDIS_REPLICA_UNREACHABLE", f"{host} is unreachable ({state.error})")
    if state.is_loading or state.is_syncing:
        return Finding("REDIS_REPLICA_LOADING", f"{host} is still loading its data")
    if not state.is_replica or state.upstream != primary:
        return Finding("REDIS_REPLICA_DETACHED", f"{host} is not a replica of {hosts[primary]}")
    if not state.is_link_up:
        return Finding("REDIS_REPLICA_LINK_DOWN", f"{host} is disconnected from its primary {hosts[primary]}")
    if (lag := seen.nodes[primary].offset - state.offset) > behind:
        return Finding("REDIS_REPLICA_LAGGING", f"{host} is {format_size(lag)} behind {hosts[primary]}")
    return None


def wait_for_primary(
    observe_view: Callable[[], View], deployment: Deployment, seconds: float = 30, waits_for_start: bool = True
) -> tuple[View, Decision]:
    """Poll `observe_view()` for up to `seconds` until no failover is pending. Return the last state and Decision."""

    def is_done(view: View) -> bool:
        decision = determine_primary(deployment, view)
        return decision.settled or (decision.awaits_start and not waits_for_start)

    seen = wait.until(observe_view, seconds, 0.5, is_done)
    return seen, determine_primary(deployment, seen)


def list_sync_work(seen: View) -> dict[str, progress.Work | None]:
    """Return each instance's part in a synchronization, by endpoint."""
    found = {endpoint: state.work for endpoint, state in seen.nodes.items()}
    for endpoint, state in seen.nodes.items():
        primary = seen.nodes.get(state.upstream or "")
        if primary and state.is_link_up and (lag := primary.offset - state.offset) > MAX_LAG_BYTES:
            found[endpoint] = progress.Work.from_lag(lag)
    return found


def wait_until_replicas_in_sync(
    observe_view: Callable[[], View], deployment: Deployment, primary: str | None, seconds: float
) -> None:
    """Poll `observe_view()` until all replicas are in sync. Raises TimeoutError after `seconds` without progress."""
    seen = View()
    polls = progress.follow(lambda: list_sync_work(seen), seconds, 0.2)
    for _elapsed in polls:
        seen = observe_view()
        problems = find_replication_problems(deployment, seen, primary)
        if primary and primary in seen.nodes and seen.nodes[primary].is_cut_off:
            problems = [each for each in problems if each.code != "REDIS_REPLICA_LINK_DOWN"]
        if not problems:
            return
    remaining = "; ".join(format_all(problems))
    problem = f"replication is not in sync, and has made no progress for {seconds} s: {remaining}"
    raise TimeoutError(Finding("REDIS_SYNC_TIMEOUT", problem, SYNC_REMEDY))
