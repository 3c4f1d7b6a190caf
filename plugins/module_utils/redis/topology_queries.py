"""Query the replication state of a deployment's Redis instances and Sentinels."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Literal

from ..host import versions
from . import login, topology, write_block
from .client import Client, RedisError
from .connection import parse_pairs
from .info import Info
from .topology import DOWNLOAD_ADDRESS, FOLLOWER_PORT, TIMEOUT, Deployment, Node, NodeState, SentinelState, View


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
    return topology.use_inventory_endpoints(View(found, found_sentinels), deployment)


def query_instance_state(node: Node, passwords: Sequence[str]) -> NodeState:
    try:
        return read_node_state(login.connect_remote(node.address, node.port, passwords, TIMEOUT))
    except login.ERRORS as error:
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
        memory=info.get_int("used_memory", 0),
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
        client = login.connect_remote(sentinel.address, sentinel.port, passwords, TIMEOUT, sentinel=True)
        try:
            state = parse_pairs(client.execute_command("SENTINEL", "MASTER", name))
        except RedisError:
            return SentinelState()
        return SentinelState(
            primary=topology.normalize_endpoint(state["ip"], state["port"]),
            flags=state["flags"].split(","),
            replicas=list(list_replicas_or_sentinels(client, "REPLICAS", name)),
        )
    except login.ERRORS as error:
        return SentinelState(is_reachable=False, error=str(error))


def list_replicas_or_sentinels(
    client: Client, kind: Literal["REPLICAS", "SENTINELS"], name: str
) -> dict[str, list[str]]:
    """Return {endpoint: flags} from SENTINEL REPLICAS or SENTINEL SENTINELS."""
    return parse_member_flags(map(parse_pairs, client.execute_command("SENTINEL", kind, name)))


def parse_member_flags(members: Iterable[Mapping[str, str]]) -> dict[str, list[str]]:
    """Omit snapshot downloads (port 0) and followers: Sentinel lists them as replicas, but can never promote them."""
    found = (each for each in members if int(each["port"]) > FOLLOWER_PORT)
    return {topology.normalize_endpoint(each["ip"], each["port"]): each["flags"].split(",") for each in found}


def check_quorum(client: Client, name: str) -> str:
    """Return the error of SENTINEL CKQUORUM, or "" if a failover is possible."""
    try:
        client.execute_command("SENTINEL", "CKQUORUM", name)
        return ""
    except RedisError as error:
        return str(error)
