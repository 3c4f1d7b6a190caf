"""Detect when starting or reconfiguring a Redis server would cause a full resynchronization that overwrites data."""

from __future__ import annotations

from ...host.errors import Refused
from ...host.safety import Risk
from .. import data_sets, modes, topology
from ..data_sets import DataSet, Newest
from ..start_guard import state
from . import replication
from .contract import Have, Step, Want


def find_risks_of_starting_server(_step: Step, want: Want, have: Have):
    if not have["decision"]:
        return
    primary = _find_primary(want, have)
    if primary == want["deployment"]["me"]:
        yield from _find_risks_of_starting_primary(want, have)
    elif _summarize_local_data(have).has_data:
        yield from _find_risks_of_starting_replica(want, have, primary)


def find_risks_of_attaching_to_primary(step: Step, want: Want, have: Have):
    """Yield a risk if running REPLICAOF on this server could overwrite data that its new primary lacks."""
    own, source = _summarize_local_data(have), _summarize_peer_data(have, step["of"])
    is_replica = step["have"] != "primary"
    if not own.has_data or _is_managed_by_sentinels(want, have):
        return
    if source is None:
        if not is_replica:
            yield _build_risk_of_replicating_unchecked_primary(want, have, step["of"])
    elif not data_sets.source_has_all_writes_of_copy(source, own) and (
        not is_replica or data_sets.has_diverged(source, own) or data_sets.has_fewer_keys(source, own)
    ):
        yield _build_data_overwrite_risk(want, have, step["of"])


def find_risks_of_reconnecting_replica(_step: Step, want: Want, have: Have):
    """Yield a risk if a disconnected replica could reconnect to a primary that has since lost its data.

    A new setting, such as masterauth, can restore the replication link.
    """
    state = have["state"]
    if not have["decision"] or not state or state["link"] or state["syncs"]:
        return
    own, source = _summarize_local_data(have), _summarize_peer_data(have, state["of"])
    if (
        source
        and not data_sets.source_has_all_writes_of_copy(source, own)
        and data_sets.has_less_than_half_the_keys(source, own)
    ):
        yield _build_data_overwrite_risk(want, have, state["of"])


def _find_risks_of_starting_primary(want: Want, have: Have):
    """Yield a data loss risk for each replica that may or may not have newer data than the stopped primary.

    Starting the primary would overwrite the data of one of the two. If the replica's data is clearly newer, the primary
    copies it before starting, so there is no risk.
    """
    files, (source, own) = _summarize_local_data(have), _find_replica_to_recover_from(want, have)
    replicas, me = _summarize_data_of_replicas(want, have), want["host"]
    if source and data_sets.determine_which_has_newer_data(files, replicas[source]) is Newest.UNCLEAR:
        yield Risk(
            f"[REDIS_PRIMARY_MAY_BE_STALE] The data of the replica ({own} on {source}) would replace the data files "
            f"of the primary ({files} on {me}), although the primary's files may be newer.",
            f"To keep the data of {me}, stop {source} first.",
            me,
        )
    for host, data in data_sets.select_replicas_by_data_recency(own, replicas, Newest.UNCLEAR).items():
        remedy = "run REPLICAOF NO ONE there and rerun" if source else f"rerun with `-e cistern_confirm={me}`"
        yield Risk(
            f"[REDIS_PRIMARY_MAY_BE_STALE] The primary {me} would start with {own} and overwrite the "
            f"{data} on {host}. Their replication histories do not show which data is newer.",
            f"To keep the data of {host}, {remedy}." + ("" if data.age is None else f" Otherwise stop {host} first."),
            # A replica that started without its primary has already kept a copy of its files.
            host if data.age is None else None,
        )


def _find_risks_of_starting_replica(want: Want, have: Have, primary):
    own, source = _summarize_local_data(have), _summarize_peer_data(have, primary)
    was_replica, is_managed = bool(have["replicaof"]), _is_managed_by_sentinels(want, have)
    if source is None:
        # For a previous replica, the controller and the primary's start guard make the comparison.
        if not was_replica and not is_managed:
            yield _build_risk_of_replicating_unchecked_primary(want, have, primary)
        return
    if data_sets.source_has_all_writes_of_copy(source, own):
        return
    has_diverged = data_sets.has_diverged(source, own)
    if data_sets.has_restarted_since_copy_was_made(source, own):
        has_lost_keys = data_sets.has_fewer_keys(source, own)
    else:
        has_lost_keys = data_sets.has_less_than_half_the_keys(source, own) and (has_diverged or not source.keys)
    if has_lost_keys or (not is_managed and (not was_replica or has_diverged)):
        yield _build_data_overwrite_risk(want, have, primary)


def _build_data_overwrite_risk(want: Want, have: Have, primary) -> Risk:
    host, name = want["host"], _get_host_for_endpoint(want, primary)
    return Risk(
        f"[REDIS_REPLICA_HAS_KEYS] {host} has {_summarize_local_data(have)}. Joining {want['deployment']['name']} as a "
        f"replica of {name} ({_summarize_peer_data(have, primary)}) would overwrite this data.",
        f"To keep it, stop Redis on the other members, start Redis on {host}, run REPLICAOF NO ONE there and rerun.",
        host,
    )


def _build_risk_of_replicating_unchecked_primary(want: Want, have: Have, primary) -> Risk:
    name, reason = _get_host_for_endpoint(want, primary), _get_node_state(have, primary).get("why", "loading")
    return Risk(
        f"[REDIS_REPLICA_KEYS_UNVERIFIED] {want['host']} has {_summarize_local_data(have)} and would become a replica "
        f"of {name}, whose data cannot be compared ({reason}).",
        "Start the member that has the current data and rerun.",
        want["host"],
    )


def summarize_primary_candidate(want: Want, have: Have) -> dict:
    """Describe this instance for the Ansible controller, which chooses the primary of a deployment that has none yet.

    Return {} if the instance cannot be the primary, for example because it has no data. Otherwise return {"candidate":
    details} with these keys:

    * data: a description of its data, for messages
    * running: whether it is running
    * is_elected: whether it is running and found no other instance with keys
    * is_hidden: whether `is_elected` is true but the inventory's address and password do not reach the instance
    * confirmed: whether the operator has accepted the loss of its data
    """
    deployment, decision, data = want["deployment"], have["decision"], _summarize_local_data(have)
    if not decision or decision.why not in (topology.ONLY_ONE_WITH_KEYS, topology.NEW_DEPLOYMENT):
        return {}
    is_discarded = _is_data_loss_confirmed(want) and _find_primary(want, have) != deployment["me"]
    if not data.has_data or is_discarded or (have["replicaof"] and not have["state"]):
        return {}
    [node] = [node for node in deployment["nodes"] if node["host"] == want["host"]]
    is_elected = decision.why == topology.ONLY_ONE_WITH_KEYS and decision.primary == deployment["me"]
    return {
        "candidate": {
            "data": str(data),
            "running": bool(have["state"]),
            "is_elected": is_elected,
            "is_hidden": is_elected and not topology.query_instance_state(node, [want["password"]])["answers"],
            "confirmed": _is_data_loss_confirmed(want),
        }
    }


def summarize_stopped_instance(want: Want, have: Have) -> dict:
    """Describe a stopped instance, so that the Ansible controller can compare the data of all stopped instances.

    Return {"stopped": {primary, data, unit, confirmed}}, or {} if the instance is running or has no replication.
    `primary` is the host that would be its primary after a start, possibly its own host. `data` has the key count and
    replication position that it would start with.
    """
    if (
        have["running"] is not None
        or not want["deployment"]
        or not modes.get_deployment_mode(want["deployment"]).replicated
    ):
        return {}
    primary = _get_host_for_endpoint(want, _find_primary(want, have)) if have["decision"] else None
    data = _find_replica_to_recover_from(want, have)[1]._asdict()
    return {
        "stopped": {"primary": primary, "data": data, "unit": want["unit"], "confirmed": _is_data_loss_confirmed(want)}
    }


def describe_recovery_from_replica(want: Want, have: Have) -> list[str]:
    host, data = _find_replica_to_recover_from(want, have)
    if not host:
        return []
    return [
        f"[REDIS_PRIMARY_STALE] The data files of the primary {want['host']} ({_summarize_local_data(have)}) will be "
        f"replaced with the data of the replica {host} ({data}). The primary copies that data before it starts."
    ]


def select_start_mode(want: Want, have: Have) -> str:
    """Return the instruction for Cistern's data safety check, which systemd runs before Redis starts.

    * RECOVER: copy a replica's newer data, then start.
    * CONFIRMED: start even if data is lost, because the operator has accepted that.
    * START: start normally.

    Call this only after the planned steps were checked for data loss.
    """
    if _find_replica_to_recover_from(want, have)[0]:
        return state.RECOVER
    return state.CONFIRMED if _is_data_loss_confirmed(want) else state.START


def _find_replica_to_recover_from(want: Want, have: Have) -> tuple[str | None, DataSet]:
    """Find the replica whose newer data a stopped primary would copy before it starts.

    Returns (that replica's host or None, the data that the primary would start with).
    """
    own = _summarize_local_data(have)
    if have["running"] is not None or not have["decision"] or _find_primary(want, have) != want["deployment"]["me"]:
        return None, own
    followers = _summarize_data_of_replicas(want, have)
    newer = data_sets.select_replicas_by_data_recency(own, followers, Newest.REPLICA)
    if not newer and _is_data_loss_confirmed(want):
        newer = data_sets.select_replicas_by_data_recency(own, followers, Newest.UNCLEAR)
    host = data_sets.select_replica_with_newest_data(newer)
    return host, newer[host]._replace(origin="complete") if host else own


def _find_primary(want: Want, have: Have):
    """Return the endpoint of the primary that this instance would have after a start, which may be itself."""
    try:
        primary = replication.select_primary_to_replicate(want, have)
    except Refused:
        return have["decision"] and have["decision"].named
    primary = (have["replicaof"] if primary is None else primary) or want["deployment"]["me"]
    return topology.map_tls_and_plaintext_endpoints_to_inventory(want["deployment"]["nodes"]).get(str(primary), primary)


def _summarize_local_data(have: Have) -> DataSet:
    if have["state"]:
        return data_sets.build_from_server_state(have["state"])
    # A replica without persistence has only the file from its last full synchronization.
    if not have["data"] or (have["replicaof"] and not have["data"]["persistent"]):
        return DataSet()
    return data_sets.build_from_data_files(have["data"], have["data_origin"])


def _get_node_state(have: Have, endpoint):
    return have["seen"]["nodes"].get(endpoint, {}) if have["seen"] else {}


def _summarize_peer_data(have: Have, endpoint) -> DataSet | None:
    state = _get_node_state(have, endpoint)
    return data_sets.build_from_server_state(state) if state.get("answers") and not state["loading"] else None


def _summarize_data_of_replicas(want: Want, have: Have) -> dict[str, DataSet]:
    return {
        host: data
        for endpoint, host in topology.map_endpoints_to_hosts(want["deployment"]).items()
        if (data := _summarize_peer_data(have, endpoint))
        and _get_node_state(have, endpoint)["of"] == want["deployment"]["me"]
    }


def _is_managed_by_sentinels(want: Want, have: Have) -> bool:
    """Whether any Sentinel lists this instance as a replica.

    After a failover, the Sentinels make the old primary a replica, which discards its unreplicated writes. That loss is
    normal, so the operator need not confirm it.
    """
    sentinels = have["seen"]["sentinels"].values() if have["seen"] else ()
    return any(want["deployment"]["me"] in sentinel["replicas"] for sentinel in sentinels)


def _get_host_for_endpoint(want: Want, endpoint):
    return topology.map_endpoints_to_hosts(want["deployment"]).get(endpoint, endpoint)


def _is_data_loss_confirmed(want: Want) -> bool:
    return want["host"] in map(str.strip, want["confirm"])
