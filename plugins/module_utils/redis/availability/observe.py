"""Check from one host whether a whole Redis deployment accepts writes and can fail over. Read-only."""

from __future__ import annotations

import contextlib
import typing
from concurrent.futures import ThreadPoolExecutor

from ...host.codes import strip_error_code
from ...host.endpoint import convert_to_connect_address
from ...host.formatting import format_size
from .. import connection, health, modes, topology
from ..cluster import cluster_state, observe, slots
from ..connection import RedisError, WrongPassword, parse_pairs
from ..sentinel.observe import check_quorum

ERRORS = (RedisError, WrongPassword, OSError)


class Member(typing.NamedTuple):
    """The health of one Redis instance: its state, its CLUSTER NODES view, and any reasons for rejecting writes."""

    host: str
    state: typing.Any
    view: typing.Any = None
    write_errors: tuple = ()


def find_availability_problems(params, states=None) -> list[str]:
    """Return a message for each problem that prevents the deployment from accepting writes or failing over.

    `params` are the options of the redis_health module.

    If `states` is a dictionary, it receives {host: NodeState}.
    """
    local = {
        "host": params["host"],
        "address": convert_to_connect_address(params["addresses"][0]),
        "port": params["port"],
    }
    deployment: typing.Any = params["deployment"] or {"mode": modes.STANDALONE.name, "nodes": [local], "sentinels": []}
    mode = modes.get_deployment_mode(deployment)

    def query_instance_state(node):
        return _query_instance(local if node["host"] == local["host"] else node, params["password"], mode.has_slots)

    with ThreadPoolExecutor(max_workers=16) as pool:
        replies = pool.map(query_instance_state, deployment["nodes"])
        sentinels = list(pool.map(lambda node: _query_sentinel(node, deployment, params), deployment["sentinels"]))
        members = dict(zip(map(topology.get_endpoint, deployment["nodes"]), replies))
    if states is not None:
        states.update({member.host: member.state for member in members.values()})
    if mode.has_slots:
        return list(_check_cluster_availability(members))
    problems = _check_primary_accepts_writes(members)
    return problems + (_check_sentinel_availability(deployment, members, sentinels) if sentinels else [])


def is_synchronizing(state) -> bool:
    """Whether an instance is loading its data, or is a replica whose link to its primary is not up yet."""
    return bool(state.get("loading")) or (state.get("role") == "replica" and not state["link"])


def _query_instance(node, password, has_slots) -> Member:
    try:
        client = connection.connect_remote(node["address"], node["port"], [password], topology.TIMEOUT)
        with contextlib.closing(client):
            info = client.info()
            state = topology.parse_node_state(info)
            if state["loading"]:
                return Member(node["host"], {"answers": False, "why": "loading its data", "loading": True})
            errors = (
                tuple(_find_reasons_writes_would_fail(node["host"], client, info)) if state["role"] == "primary" else ()
            )
            return Member(
                node["host"], state, observe.query_cluster_state_from_node(client, info) if has_slots else None, errors
            )
    except ERRORS as error:
        return Member(node["host"], {"answers": False, "why": str(error)})


def _find_reasons_writes_would_fail(host, client, info):
    settings = parse_pairs(
        [word for name in health.WRITE_SETTINGS for word in client.execute_command("CONFIG", "GET", name)]
    )
    databases = [value for name, value in info.items() if name.startswith("db") and name[2:].isdigit()]
    if health.is_out_of_memory(info, *(sum(each[kind] for each in databases) for kind in ("keys", "expires"))):
        yield (
            f"[REDIS_OUT_OF_MEMORY] {host} rejects writes: it uses {format_size(info['used_memory'])}, maxmemory is "
            f"{format_size(info['maxmemory'])}, and {info['maxmemory_policy']} cannot evict a key. Raise maxmemory."
        )
    if health.are_writes_blocked_by_failed_snapshot(info, settings) or health.are_writes_blocked_by_aof_error(info):
        yield (
            f"[REDIS_DISK_ERROR] {host} rejects writes (MISCONF) because it cannot save its data. "
            "Check its log, and the free space and permissions of its data directory."
        )
    if health.has_too_few_replicas(info, settings):
        yield (
            f"[REDIS_TOO_FEW_REPLICAS] {host} rejects writes: {info['min_slaves_good_slaves']} replicas are in sync, "
            f"and min-replicas-to-write is {settings['min-replicas-to-write']}. Start or reconnect the replicas."
        )


def _query_sentinel(node, deployment, params):
    """Query a Sentinel and return its state. `quorum` is the reason why it cannot lead a failover, or empty."""
    name, passwords = topology.get_monitor_name(deployment), params["sentinel_passwords"]
    state = topology.query_sentinel_state(node, name, passwords)
    if not state["primary"]:
        return {**state, "quorum": state.get("why", f"does not monitor {name}")}
    try:
        client = connection.connect_remote(node["address"], node["port"], passwords, topology.TIMEOUT, sentinel=True)
        with contextlib.closing(client):
            return {**state, "quorum": check_quorum(client, name)}
    except ERRORS as error:
        return {**state, "quorum": str(error)}


def _check_primary_accepts_writes(members):
    primaries = [member for member in members.values() if member.state.get("role") == "primary"]
    if not primaries:
        states = "; ".join(f"{member.host}: {member.state.get('why', 'replica')}" for member in members.values())
        return [f"[REDIS_PRIMARY_UNAVAILABLE] no primary is available ({states})"]
    if len(primaries) > 1:
        hosts = ", ".join(member.host for member in primaries)
        return [f"[REDIS_MULTIPLE_PRIMARIES] more than one instance is a primary (split brain): {hosts}"]
    return list(primaries[0].write_errors)


def _check_sentinel_availability(deployment, members, states):
    sentinels = {node["host"]: state for node, state in zip(deployment["sentinels"], states)}
    quorate = {host: state for host, state in sentinels.items() if not state["quorum"]}
    # CKQUORUM counts only the peers that a Sentinel has discovered, and notices their loss with a delay.
    if not quorate or 2 * sum(bool(state["primary"]) for state in states) <= len(states):
        reasons = "; ".join(f"{host}: {state['quorum']}" for host, state in sentinels.items() if state["quorum"])
        return [f"[SENTINEL_NO_QUORUM] the Sentinels have no quorum, so failover is impossible ({reasons})"]
    nodes = {endpoint: member.state for endpoint, member in members.items()}
    decision = topology.determine_primary(
        deployment,
        topology.use_inventory_endpoints_in_deployment_state({"nodes": nodes, "sentinels": quorate}, deployment),
    )
    if decision.primary and not all("s_down" in state["flags"] for state in quorate.values()):
        return []
    reason = (
        f"they consider {members[decision.primary].host} down" if decision.primary else strip_error_code(decision.why)
    )
    return [f"[SENTINEL_NO_PRIMARY] the Sentinels cannot direct clients to a working primary: {reason}"]


def _check_cluster_availability(members):
    running = {member.view["id"]: member for member in members.values() if member.view}
    views = [member.view for member in running.values()]
    owners = cluster_state.compute_slot_owners(views)
    # A node that is not in the inventory counts as available until its peers suspect it.
    lost = {
        node_id
        for view in views
        for node_id, peer in view["knows"].items()
        if node_id not in running and (peer["endpoint"] in members or {"fail", "fail?", "noaddr"} & set(peer["flags"]))
    }
    uncovered = slots.convert_to_ranges(slot for slot, owner in enumerate(owners) if owner is None or owner in lost)
    if uncovered:
        down = "".join(f"; {member.host}: {member.state['why']}" for member in members.values() if not member.view)
        yield f"[CLUSTER_SLOTS_UNCOVERED] no available primary serves {slots.format_ranges(uncovered)}{down}"
    for node_id, member in running.items():
        if not uncovered and not member.view["ok"] and len(member.view["knows"]) > 1:
            yield f"[CLUSTER_STATE_FAIL] {member.host} rejects all clients (CLUSTERDOWN)"
        if member.write_errors and node_id in owners:
            yield from member.write_errors
