"""Query the instances and Sentinels of a deployment, and determine its primary.

An endpoint is the "address port" at which other members reach an instance. See contract.py for Deployment and View.
"""

from __future__ import annotations

import time
import typing
from concurrent.futures import ThreadPoolExecutor

from ..host.endpoint import Endpoint
from ..host.findings import Finding
from . import connection, data_sets, flavors
from .connection import RedisError, WrongPassword, parse_pairs

# Seconds. Replies take milliseconds, and an unreachable host must not delay the run.
TIMEOUT = 2
# Reasons for a settled Decision.
NAMED_BY_SENTINELS = "the Sentinels report it as the primary"
HAS_REPLICAS = "it has replicas"
PROMOTED = "it was promoted"
AWAITED_BY_REPLICAS = "the replicas are waiting for an unreachable primary"
ONLY_ONE_WITH_KEYS = "it is the only instance with keys"
NEW_DEPLOYMENT = "no primary exists yet"


class Decision(typing.NamedTuple):
    """The result of determining which instance is a deployment's primary.

    `primary` is an endpoint, or None if unknown. `settled` is false while the primary is about to change.

    `named` is the endpoint that the Sentinels report, whether settled or not.
    """

    primary: typing.Optional[str]
    settled: bool
    why: str
    named: typing.Optional[str] = None


def normalize_endpoint(address, port) -> str:
    """Return the normalized endpoint, "address port"."""
    return Endpoint(address, port).format_for_comparison()


def get_endpoint(each: Node) -> str:
    return normalize_endpoint(each["address"], each["port"])


def get_monitor_name(deployment) -> str:
    """Return the name under which Sentinels monitor a deployment."""
    return deployment.get("monitor") or deployment["name"]


def map_endpoints_to_hosts(deployment: Deployment) -> dict[str, str]:
    """Return the inventory host of each instance in a deployment, keyed by endpoint."""
    return {get_endpoint(node): node["host"] for node in deployment["nodes"]}


# -- Observation


def query_deployment_state(deployment: Deployment, passwords, sentinel_passwords, own=None) -> View:
    """Query all instances and Sentinels in parallel.

    `own` is the NodeState of the local instance, which is not queried, or None if it is stopped.
    """
    nodes = [node for node in deployment["nodes"] if get_endpoint(node) != deployment["me"]]
    with ThreadPoolExecutor(max_workers=16) as pool:
        states = pool.map(lambda node: query_instance_state(node, passwords), nodes)
        sentinels = pool.map(
            # During a password change, a Sentinel may still use the instances' password.
            lambda each: query_sentinel_state(each, get_monitor_name(deployment), [*sentinel_passwords, *passwords]),
            deployment["sentinels"],
        )
        found = {get_endpoint(node): state for node, state in zip(nodes, states)}
        found_sentinels = {get_endpoint(each): state for each, state in zip(deployment["sentinels"], sentinels)}
    if deployment["me"]:
        stopped: NodeState = {"answers": False, "why": "it is not running"}
        found[deployment["me"]] = own or stopped
    return use_inventory_endpoints_in_deployment_state({"nodes": found, "sentinels": found_sentinels}, deployment)


def query_instance_state(node: Node, passwords) -> NodeState:
    """Return the state of an instance, or {answers: False, why} if it is unreachable."""
    try:
        client = connection.connect_remote(node["address"], node["port"], passwords, TIMEOUT)
        return parse_node_state(client.info())
    except (RedisError, WrongPassword, OSError) as error:
        return {"answers": False, "why": str(error)}


def parse_node_state(info) -> NodeState:
    """Extract an instance's role, replication state and key count (a NodeState) from its INFO reply."""
    replica = info["role"] == "slave"
    attached = [info[key] for key in info if key.startswith("slave") and key[5:].isdigit()]
    return {
        "answers": True,
        "role": "replica" if replica else "primary",
        "of": normalize_endpoint(info["master_host"], info["master_port"]) if replica else None,
        "link": info.get("master_link_status") == "up",
        "syncs": bool(int(info.get("master_sync_in_progress", 0))),
        "loading": bool(int(info.get("loading", 0))),
        **data_sets.parse_keys_and_replication_info(info),
        "is_recovery_source": any(each["ip"] == data_sets.DOWNLOAD_ADDRESS for each in attached),
        "priority": int(info.get("slave_priority", 100)),
        "replicas": [
            normalize_endpoint(each["ip"], each["port"]) for each in attached if each.get("state") == "online"
        ],
        "version": flavors.get_server_version(info),
        "run_id": info["run_id"],
    }


def query_sentinel_state(sentinel: Node, name, passwords) -> SentinelState:
    """Query a Sentinel for the primary, flags and replicas of the monitor `name`.

    `primary` is None if it has no such monitor.
    """
    try:
        client = connection.connect_remote(sentinel["address"], sentinel["port"], passwords, TIMEOUT, sentinel=True)
        try:
            state = parse_pairs(client.execute_command("SENTINEL", "MASTER", name))
        except RedisError:
            return {"answers": True, "primary": None, "flags": [], "replicas": []}
        replicas = [parse_pairs(each) for each in client.execute_command("SENTINEL", "REPLICAS", name)]
        return {
            "answers": True,
            "primary": normalize_endpoint(state["ip"], state["port"]),
            "flags": state["flags"].split(","),
            "replicas": [normalize_endpoint(each["ip"], each["port"]) for each in replicas],
        }
    except (RedisError, WrongPassword, OSError) as error:
        return {"answers": False, "why": str(error), "primary": None, "flags": [], "replicas": []}


# -- Evaluation


def determine_primary(deployment: Deployment, seen: View) -> Decision:
    """Determine which instance is the primary: from the Sentinels' reports, or else from the instances' roles.

    Only a new deployment uses the inventory's initial primary.
    """
    monitoring = {endpoint: state for endpoint, state in seen["sentinels"].items() if state["primary"]}
    if monitoring:
        return _determine_primary_from_sentinels(deployment, seen, monitoring)
    return _determine_primary_from_instances(deployment, seen)


def _determine_primary_from_sentinels(deployment: Deployment, seen: View, monitoring) -> Decision:
    hosts = map_endpoints_to_hosts(deployment)
    primaries = sorted({state["primary"] for state in monitoring.values()})
    names_text = ", ".join(hosts.get(each, each) for each in primaries)
    if any("failover_in_progress" in state["flags"] for state in monitoring.values()):
        return Decision(
            None, False, f"[SENTINEL_FAILOVER_IN_PROGRESS] a failover of {deployment['name']} is in progress"
        )
    if len(primaries) > 1:
        return Decision(
            None,
            False,
            f"[SENTINEL_PRIMARY_DISAGREEMENT] the Sentinels of {deployment['name']} do not agree on the "
            f"primary: {names_text}",
        )
    primary = primaries[0]
    if primary not in seen["nodes"]:
        return Decision(
            None,
            True,
            f"[SENTINEL_PRIMARY_NOT_IN_INVENTORY] the Sentinels of {deployment['name']} report the primary {primary}, "
            "which is not in the inventory",
        )
    state = seen["nodes"][primary]
    if state["answers"] and state["role"] != "primary":
        return Decision(
            None,
            False,
            f"[SENTINEL_PROMOTION_PENDING] the Sentinels of {deployment['name']} report {names_text} as the primary, "
            "but it is still a replica",
        )
    if not state["answers"]:
        # This also applies before the Sentinels have noticed the failure.
        why = (
            f"[SENTINEL_FAILOVER_PENDING] the primary {names_text} of {deployment['name']} is unreachable "
            f"({state['why']}), and a failover is expected"
        )
        return Decision(None, False, why, primary)
    return Decision(primary, True, NAMED_BY_SENTINELS, primary)


def _determine_primary_from_instances(deployment: Deployment, seen: View) -> Decision:
    nodes = {endpoint: state for endpoint, state in seen["nodes"].items() if state["answers"]}
    if any(state.get("is_recovery_source") for state in nodes.values()):
        why = (
            f"[REDIS_RECOVERY_IN_PROGRESS] the primary of {deployment['name']} is recovering its data from a replica "
            "before it starts"
        )
        return Decision(None, False, why)
    upstreams = {state["of"] for state in nodes.values() if state["role"] == "replica"}
    primaries = [endpoint for endpoint, state in nodes.items() if state["role"] == "primary"]
    followed = [endpoint for endpoint in primaries if endpoint in upstreams or nodes[endpoint]["replicas"]]
    if len(followed) > 1:
        hosts = map_endpoints_to_hosts(deployment)
        both = " and ".join(hosts[endpoint] for endpoint in sorted(followed))
        why = (
            f"[REDIS_MULTIPLE_PRIMARIES] {deployment['name']} has more than one primary, each with its own replicas: "
            f"{both}. Make one primary a replica of the other"
        )
        return Decision(None, False, why)
    if followed:
        return Decision(followed[0], True, HAS_REPLICAS)
    if upstreams:
        # The replicas' primary is unreachable. A primary that shares their replication ID was promoted in its place.
        waiting = {each for state in nodes.values() if state["role"] == "replica" for each in state["history"][:1]}
        promoted = [endpoint for endpoint in primaries if waiting & set(nodes[endpoint]["history"])]
        if len(promoted) == 1:
            return Decision(promoted[0], True, PROMOTED)
        known = upstreams & set(seen["nodes"])
        return Decision(known.pop() if len(known) == 1 else None, True, AWAITED_BY_REPLICAS)
    with_keys = [endpoint for endpoint in primaries if nodes[endpoint]["keys"]]
    if len(with_keys) == 1:
        return Decision(with_keys[0], True, ONLY_ONE_WITH_KEYS)
    return Decision(deployment["initial"], True, NEW_DEPLOYMENT)


def find_replication_problems(deployment: Deployment, seen: View, primary, behind=1 << 20) -> list[str]:
    """Return the replication problems that make a restart or switchover unsafe, as coded messages.

    A replica is in sync if it has loaded its data, its link is up, and it lags by at most `behind` bytes.
    """
    hosts, problems = map_endpoints_to_hosts(deployment), []
    primary_state = seen["nodes"].get(primary, {"answers": False, "why": "the primary is unknown"})
    if not primary_state["answers"] or primary_state["role"] != "primary":
        return [
            f"[REDIS_PRIMARY_UNAVAILABLE] the primary {hosts.get(primary, primary)} is unreachable or is no longer a "
            "primary"
        ]
    for endpoint, state in seen["nodes"].items():
        if endpoint == primary:
            continue
        if not state["answers"]:
            problems.append(f"[REDIS_REPLICA_UNREACHABLE] {hosts[endpoint]} is unreachable ({state['why']})")
        elif state["loading"] or state["syncs"]:
            problems.append(f"[REDIS_REPLICA_LOADING] {hosts[endpoint]} is still loading its data")
        elif state["role"] != "replica" or state["of"] != primary:
            problems.append(f"[REDIS_REPLICA_DETACHED] {hosts[endpoint]} is not a replica of {hosts[primary]}")
        elif not state["link"]:
            problems.append(
                f"[REDIS_REPLICA_LINK_DOWN] {hosts[endpoint]} is disconnected from its primary {hosts[primary]}"
            )
        elif primary_state["offset"] - state["offset"] > behind:
            problems.append(
                f"[REDIS_REPLICA_LAGGING] {hosts[endpoint]} is {primary_state['offset'] - state['offset']} bytes "
                f"behind {hosts[primary]}"
            )
    return problems


def wait_for_primary(observe_view, deployment: Deployment, seconds=30) -> tuple[View, Decision]:
    """Poll `observe_view()` for up to `seconds` until no failover is pending. Return the last state and Decision."""
    deadline = time.monotonic() + seconds
    while True:
        seen = observe_view()
        decision = determine_primary(deployment, seen)
        if decision.settled or time.monotonic() > deadline:
            return seen, decision
        time.sleep(0.5)


def wait_until_replicas_in_sync(observe_view, deployment: Deployment, primary, seconds):
    """Poll `observe_view()` until all replicas are in sync. Raises TimeoutError with the remaining problems."""
    deadline = time.monotonic() + seconds
    while True:
        problems = find_replication_problems(deployment, observe_view(), primary)
        if not problems:
            return
        if time.monotonic() > deadline:
            raise TimeoutError(
                Finding("REDIS_SYNC_TIMEOUT", f"replication is not in sync after {seconds} s: {'; '.join(problems)}")
            )
        time.sleep(0.2)


# -- Detect how far a Redis server has migrated to TLS, and map between its plaintext and TLS ports.


def map_tls_and_plaintext_endpoints_to_inventory(nodes) -> dict[str, str]:
    """Return {second endpoint: endpoint in the inventory} for each instance that has a plaintext and a TLS port.

    For example, if the inventory uses TLS port 6380 and plaintext port 6379 is also open, the entry is {"10.0.0.1
    6379": "10.0.0.1 6380"}.
    """
    return {
        node["other"]: Endpoint(node["address"], node["port"]).format_for_comparison()
        for node in nodes
        if "other" in node
    }


def use_inventory_endpoints_in_deployment_state(view: View, deployment: Deployment) -> View:
    """Return a deployment's state with each instance's port (TLS or plaintext) replaced by its inventory port."""
    declared = map_tls_and_plaintext_endpoints_to_inventory(deployment["nodes"])
    if not declared:
        return view

    def get_inventory_endpoint(endpoint):
        return declared.get(endpoint, endpoint)

    states: dict[str, NodeState] = {}
    sentinels: dict[str, SentinelState] = {}
    for endpoint, state in view["nodes"].items():
        links = (
            {"of": get_inventory_endpoint(state["of"]), "replicas": [*map(get_inventory_endpoint, state["replicas"])]}
            if state["answers"]
            else {}
        )
        states[endpoint] = typing.cast("NodeState", {**state, **links})
    for endpoint, sentinel in view["sentinels"].items():
        links = {
            "primary": get_inventory_endpoint(sentinel["primary"]),
            "replicas": [*map(get_inventory_endpoint, sentinel["replicas"])],
        }
        sentinels[endpoint] = typing.cast("SentinelState", {**sentinel, **links})
    return {"nodes": states, "sentinels": sentinels}


# -- Types for a deployment and for the state that its instances and Sentinels report.


class _Node(typing.TypedDict):
    host: str
    address: str
    port: int


class Node(_Node, total=False):
    # Its second endpoint (plaintext or TLS), which other members may still use during a TLS migration.
    other: str


class Deployment(typing.TypedDict, total=False):
    """The members and mode of a replicated or clustered Redis deployment; empty for a standalone instance.

    `me` and `initial` are endpoints in the form "address port".
    """

    name: str
    mode: str
    # The name under which Sentinels monitor it.
    monitor: str
    # one of LEVELS in redis/tls.py
    tls: str
    me: str | None
    initial: str | None
    nodes: list[Node]
    sentinels: list[Node]
    # replicas per primary, in a cluster
    replicas: int


class User(typing.TypedDict):
    name: str
    rules: str
    # A local service has a password file in `path`. Other users have password hashes in `digests`.
    path: str
    digests: list[str]


class _Answers(typing.TypedDict):
    answers: bool


class NodeState(_Answers, total=False):
    """The role, replication state and key count that a Redis instance reports in INFO.

    Offsets are bytes of the replication stream. An unreachable instance has only `answers` and `why`.
    """

    why: str
    role: str
    of: str | None
    link: bool
    syncs: bool
    loading: bool
    offset: int
    keys: int
    # the current and the previous replication ID; the latter is valid up to the offset `shared`
    history: list[str | None]
    shared: int
    # see DataSet in data_sets.py
    expired: int
    age: int | None
    uptime: int
    restores_id: bool
    # whether it is a primary only while a start guard downloads its data
    is_recovery_source: bool
    priority: int
    replicas: list[str]
    version: str
    run_id: str
    # only observed for a switchover
    settings: dict[str, int]


class SentinelReplica(typing.TypedDict):
    priority: int
    age: int
    flags: list[str]


class _MonitorState(_Answers):
    primary: str | None
    flags: list[str]
    replicas: list[str]


class SentinelState(_MonitorState, total=False):
    why: str
    # only observed for a switchover; `quorum` is the error of SENTINEL CKQUORUM, or "" on success
    quorum: str
    tilt: bool
    knows: dict[str, SentinelReplica]


class View(typing.TypedDict):
    """The states of a deployment's instances and Sentinels, by endpoint."""

    nodes: dict[str, NodeState]
    sentinels: dict[str, SentinelState]
