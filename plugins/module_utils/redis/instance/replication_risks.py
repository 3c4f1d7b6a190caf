"""Detect when starting or reconfiguring a Redis server would cause a full resynchronization that overwrites data."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ...host.errors import Refused
from ...host.findings import Finding
from ...host.safety import Risk
from .. import data_sets, topology
from ..data_sets import DataSet, Newest
from ..topology import NodeState
from . import replication
from .spec import InstanceSpec
from .state import InstanceState


def find_risks_of_starting_server(spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
    if not state.decision or not spec.deployment:
        return
    primary = predict_primary(spec, state)
    if primary == spec.deployment.me:
        yield from _find_risks_of_starting_primary(spec, state)
    elif summarize_local_data(state).has_data:
        yield from _find_risks_of_starting_replica(spec, state, primary)


def find_risks_of_attaching_to_primary(
    spec: InstanceSpec, state: InstanceState, primary: str, is_replica: bool
) -> Iterator[Risk]:
    """Yield a risk if running REPLICAOF on this server could overwrite data that its new primary lacks."""
    own, source = summarize_local_data(state), _summarize_peer_data(state, primary)
    if not own.has_data or _is_managed_by_sentinels(spec, state):
        return
    if source is None:
        if not is_replica:
            yield _build_risk_of_replicating_unchecked_primary(spec, state, primary)
    elif not data_sets.source_has_all_writes_of_copy(source, own) and (
        not is_replica or data_sets.has_diverged(source, own) or data_sets.has_fewer_keys(source, own)
    ):
        yield _build_data_overwrite_risk(spec, state, primary)


def find_risks_of_reconnecting_replica(spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
    """Yield a risk if a disconnected replica could reconnect to a primary that has since lost its data.

    A new setting, such as masterauth, can restore the replication link.
    """
    node = state.replication
    if not state.decision or not node or node.is_link_up or node.is_syncing:
        return
    own, source = summarize_local_data(state), _summarize_peer_data(state, node.upstream)
    if (
        source
        and not data_sets.source_has_all_writes_of_copy(source, own)
        and data_sets.has_less_than_half_the_keys(source, own)
    ):
        yield _build_data_overwrite_risk(spec, state, node.upstream)


def _find_risks_of_starting_primary(spec: InstanceSpec, state: InstanceState) -> Iterator[Risk]:
    """Yield a data loss risk for each replica that may or may not have newer data than the stopped primary.

    Starting the primary would overwrite the data of one of the two. If the replica's data is clearly newer, the primary
    copies it before starting, so there is no risk.
    """
    files, (source, own) = summarize_local_data(state), find_replica_to_recover_from(spec, state)
    replicas, me = _summarize_data_of_replicas(spec, state), spec.host
    if source and data_sets.determine_which_has_newer_data(files, replicas[source]) is Newest.UNCLEAR:
        yield Risk(
            "REDIS_PRIMARY_MAY_BE_STALE",
            f"The data of the replica ({own} on {source}) would replace the data files of the primary ({files} on "
            f"{me}), although the primary's files may be newer.",
            f"To keep the data of {me}, stop {source} first.",
            me,
        )
    for host, data in data_sets.select_replicas_by_data_recency(own, replicas, Newest.UNCLEAR).items():
        remedy = "run REPLICAOF NO ONE there and rerun" if source else f"rerun with `-e cistern_confirm={me}`"
        yield Risk(
            "REDIS_PRIMARY_MAY_BE_STALE",
            f"The primary {me} would start with {own} and overwrite the {data} on {host}. Their replication histories "
            "do not show which data is newer.",
            f"To keep the data of {host}, {remedy}." + ("" if data.age is None else f" Otherwise stop {host} first."),
            # A replica that started without its primary has already kept a copy of its files.
            host if data.age is None else None,
        )


def _find_risks_of_starting_replica(spec: InstanceSpec, state: InstanceState, primary: str | None) -> Iterator[Risk]:
    own, source = summarize_local_data(state), _summarize_peer_data(state, primary)
    was_replica, is_managed = bool(state.replicaof), _is_managed_by_sentinels(spec, state)
    if source is None:
        # For a previous replica, the controller and the primary's start guard make the comparison.
        if not was_replica and not is_managed:
            yield _build_risk_of_replicating_unchecked_primary(spec, state, primary)
        return
    if data_sets.source_has_all_writes_of_copy(source, own):
        return
    has_diverged = data_sets.has_diverged(source, own)
    if data_sets.has_restarted_since_copy_was_made(source, own):
        has_lost_keys = data_sets.has_fewer_keys(source, own) or data_sets.may_lack_most_keys(source, own)
    else:
        has_lost_keys = data_sets.may_lack_most_keys(source, own) and (has_diverged or not source.keys)
    if has_lost_keys or (not is_managed and (not was_replica or has_diverged)):
        yield _build_data_overwrite_risk(spec, state, primary)


def _build_data_overwrite_risk(spec: InstanceSpec, state: InstanceState, primary: str | None) -> Risk:
    return Risk(
        "REDIS_REPLICA_HAS_KEYS",
        f"{spec.host} has {summarize_local_data(state)}. Joining {spec.deployment_name} as a replica of "
        f"{_get_host(spec, primary)} ({_summarize_peer_data(state, primary)}) would overwrite this data.",
        f"To keep it, stop Redis on the other members, start Redis on {spec.host}, run REPLICAOF NO ONE there and "
        "rerun.",
        spec.host,
    )


def _build_risk_of_replicating_unchecked_primary(spec: InstanceSpec, state: InstanceState, primary: str | None) -> Risk:
    node = _get_node_state(state, primary)
    return Risk(
        "REDIS_REPLICA_KEYS_UNVERIFIED",
        f"{spec.host} has {summarize_local_data(state)} and would become a replica of {_get_host(spec, primary)}, "
        f"whose data cannot be compared ({(node and node.error) or 'loading'}).",
        "Start the member that has the current data and rerun.",
        spec.host,
    )


def describe_recovery_from_replica(spec: InstanceSpec, state: InstanceState) -> list[Finding]:
    host, data = find_replica_to_recover_from(spec, state)
    if not host:
        return []
    problem = (
        f"The data files of the primary {spec.host} ({summarize_local_data(state)}) will be replaced with the data of "
        f"the replica {host} ({data}). The primary copies that data before it starts."
    )
    return [Finding("REDIS_PRIMARY_STALE", problem).as_warning()]


def select_start_mode(spec: InstanceSpec, state: InstanceState) -> str:
    """Return the instruction for Cistern's data safety check, which systemd runs before Redis starts.

    * RECOVER: copy a replica's newer data, then start.
    * CONFIRMED: start even if data is lost, because the operator has accepted that.
    * START: start normally.

    Call this only after the planned steps were checked for data loss.
    """
    from ..start_guard import state as start_guard  # Only a start needs it.

    if find_replica_to_recover_from(spec, state)[0]:
        return start_guard.RECOVER
    return start_guard.CONFIRMED if spec.is_confirmed else start_guard.START


def find_replica_to_recover_from(spec: InstanceSpec, state: InstanceState) -> tuple[str | None, DataSet]:
    """Find the replica whose newer data a stopped primary would copy before it starts.

    Returns (that replica's host or None, the data that the primary would start with).
    """
    own = summarize_local_data(state)
    is_stopped_member = state.running is None and state.decision
    if not is_stopped_member or not spec.deployment or predict_primary(spec, state) != spec.deployment.me:
        return None, own
    followers = _summarize_data_of_replicas(spec, state)
    newer = data_sets.select_replicas_by_data_recency(own, followers, Newest.REPLICA)
    if not newer and spec.is_confirmed:
        newer = data_sets.select_replicas_by_data_recency(own, followers, Newest.UNCLEAR)
    host = data_sets.select_replica_with_newest_data(newer)
    return host, dataclasses.replace(newer[host], origin="complete") if host else own


def list_awaited_members(spec: InstanceSpec, state: InstanceState) -> list[str]:
    """Return the hosts that the start guard of a store's stopped primary would wait for, and that are not confirmed."""
    from ..start_guard.timeouts import is_store  # Only a start needs it.

    own, deployment = summarize_local_data(state), spec.deployment
    if not deployment or spec.source or predict_primary(spec, state) != deployment.me:
        return []
    has_witness = any(data.age is not None for data in _summarize_data_of_replicas(spec, state).values())
    if not own.has_data or own.origin == "complete" or has_witness or not is_store(state.current):
        return []
    return [
        host
        for endpoint, host in deployment.hosts.items()
        if endpoint != deployment.me
        and not _summarize_peer_data(state, endpoint)
        and host not in map(str.strip, spec.confirm)
    ]


def predict_primary(spec: InstanceSpec, state: InstanceState) -> str | None:
    """Return the endpoint of the primary that this instance would have after a start, which may be itself."""
    if not spec.deployment or not state.decision:
        return None
    try:
        primary = replication.select_primary_to_replicate(spec, state)
    except Refused:
        return state.decision.named
    primary = (state.replicaof if primary is None else primary) or spec.deployment.me
    return topology.map_other_endpoints(spec.deployment.nodes).get(str(primary), primary)


def summarize_local_data(state: InstanceState) -> DataSet:
    if state.replication:
        return data_sets.build_from_server_state(state.replication)
    # A replica without persistence has only the file from its last full synchronization.
    if not state.data or (state.replicaof and not state.data.persistent):
        return DataSet()
    return data_sets.build_from_data_files(state.data, state.data_origin)


def _get_node_state(state: InstanceState, endpoint: str | None) -> NodeState | None:
    return state.view.nodes.get(endpoint) if state.view and endpoint else None


def _summarize_peer_data(state: InstanceState, endpoint: str | None) -> DataSet | None:
    node = _get_node_state(state, endpoint)
    return data_sets.build_from_server_state(node) if node and node.is_reachable and not node.is_loading else None


def _summarize_data_of_replicas(spec: InstanceSpec, state: InstanceState) -> dict[str, DataSet]:
    # A follower gets its data from the external primary. The step FollowSource assesses that.
    if not spec.deployment or not state.view or spec.source:
        return {}
    return {
        host: data
        for endpoint, host in spec.deployment.hosts.items()
        if (data := _summarize_peer_data(state, endpoint)) and state.view.nodes[endpoint].upstream == spec.deployment.me
    }


def _is_managed_by_sentinels(spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether any Sentinel lists this instance as a replica.

    After a failover, the Sentinels make the old primary a replica, which discards its unreplicated writes. That loss is
    normal, so the operator need not confirm it.
    """
    if not spec.deployment or not state.view:
        return False
    return any(spec.deployment.me in sentinel.replicas for sentinel in state.view.sentinels.values())


def _get_host(spec: InstanceSpec, endpoint: str | None) -> str | None:
    return spec.deployment.hosts.get(endpoint, endpoint) if spec.deployment and endpoint else endpoint
