"""Compare a cluster's nodes with the inventory, and check their health. Read-only."""

import contextlib
import typing

from ...host.errors import Failed, LosesData, Refused
from .. import client, cluster
from .. import health as citus_health
from ..cluster import format_endpoint
from .contract import Have, Want
from .hazards import plan_and_check_data_safety
from .plan import collect_node_warnings, map_endpoints_to_hosts

FAILURES = (client.Absent, client.Error, client.Busy, Failed, Refused, OSError, RuntimeError)


def use_current_primary_addresses(connection, want: Want) -> Want:
    """Return the desired state `want`, with each worker's address replaced by that of its group's current primary.

    After a failover, Patroni registers the new primary in pg_dist_node.
    """
    if not any(node["members"] for node in want["nodes"]):
        return want
    cluster.read_citus_version_group_and_port(connection)  # Raises Absent without the extension.
    known = cluster.read_nodes(connection)
    nodes = [
        {**node, **next((each for each in node["members"] if format_endpoint(each) in known), {})}
        for node in want["nodes"]
    ]
    return typing.cast("Want", {**want, "nodes": nodes})


def read_nodes_and_shard_balance(connection, want: Want) -> Have:
    have = cluster.read_cluster_state(
        connection, [format_endpoint(node) for node in want["nodes"] if node["state"] == "present"]
    )
    can_plan = (
        want["rebalance"]
        and have["group"] == 0
        and cluster.are_all_nodes_up_with_their_shards(have)
        and not have["job"]
    )
    return {**have, "uneven": len(cluster.read_rebalance_plan(connection)) if can_plan else 0}


def detect_membership_drift(params):
    """Check whether the Citus cluster's nodes differ from the inventory, and report their health.

    Return {differs, notes, health}: whether changes are needed, warnings, and health problems. If a change would lose
    data, `refused` lists the reasons. If the check itself fails, `differs` is true; the citus_node module then runs and
    reports the error.
    """
    want = typing.cast("Want", {**params, "check": True})
    try:
        with contextlib.closing(client.connect_to_local_server({**want, **client.OBSERVE_TIMEOUT})) as connection:
            want = use_current_primary_addresses(connection, want)
            have = read_nodes_and_shard_balance(connection, want)
        health = citus_health.evaluate_health(have, map_endpoints_to_hosts(want))
        return {
            "differs": bool(plan_and_check_data_safety(want, have)),
            "notes": collect_node_warnings(want, have),
            "health": health,
        }
    except LosesData as refusal:
        return {"differs": True, "notes": [], "refused": list(refusal.args)}
    except FAILURES:
        return {"differs": True, "notes": []}
