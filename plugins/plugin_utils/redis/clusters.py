"""Build the cluster planner's input from the inventory, and run the planner on the observed nodes."""

from __future__ import annotations

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.host.codes import add_context_to_message, insert_after_error_code
from ...module_utils.host.errors import Refused
from ...module_utils.redis import modes
from ...module_utils.redis.cluster import functions, hazards, slots
from ...module_utils.redis.cluster.cluster_state import find_nodes_not_in_inventory
from ...module_utils.redis.cluster.observe import (
    predict_state_after_configuring_nodes,
    use_inventory_endpoints_in_cluster_state,
)
from ...module_utils.redis.cluster.plan import NodesUnreachable, plan_cluster_changes
from ..common.validation import parse_integer_or_default


def describe_cluster(members, nodes, options):
    """Return the desired topology of a Redis Cluster, or {} if the deployment is not a cluster.

    The result is {nodes, replicas, rebalance, leaving, gone}. `replicas` is the number of replicas per primary, and
    `rebalance` is a boolean. `leaving` (nodes to remove) and `gone` (names of removed hosts) are empty lists, which a
    node removal fills in later.
    """
    first = members[0]
    if not modes.get_mode_by_name(first.get("redis_mode", options)).has_slots:
        return {}
    rebalance = first.get("redis_cluster_rebalance", options)
    return {
        "nodes": [
            {
                **node,
                "bus_port": _get_announced_bus_port(each, options),
                "machine": " ".join(map(str, each.machine)),
                "zone": str(each.get("redis_zone", options) or ""),
                "maxmemory": each.get_maxmemory_bytes(),
                "guarded": each.guarded,
            }
            for each, node in zip(members, nodes)
        ],
        "replicas": parse_integer_or_default(first.get("redis_cluster_replicas", options), 1),
        # Variable validation reports values that are not booleans.
        "rebalance": boolean(rebalance, strict=False),
        # The nodes to remove, and the names of all removed or replaced hosts.
        "leaving": [],
        "gone": [],
    }


def find_replaced_hosts(instances):
    """Return the hosts that another Redis Cluster host names in redis_cluster_replaces, in order to replace them."""
    known = {each.name: each for each in instances}
    pairs = [(each, known.get(str(each.values.get("redis_cluster_replaces") or ""))) for each in instances]
    return {
        old.name
        for each, old in pairs
        if old
        and modes.get_mode_by_name(each.get_redis_mode()).has_slots
        and each.values.get("redis_deployment") == old.values.get("redis_deployment")
        # A host cannot replace itself, or a host that is itself a replacement.
        and not old.values.get("redis_cluster_replaces")
    }


def _get_announced_bus_port(instance, options):
    """Return the cluster bus port that other nodes connect to."""
    return parse_integer_or_default(
        instance.get_merged_directives().get("cluster-announce-bus-port"), 0
    ) or instance.get_cluster_bus_port(options)


def compare_clusters_with_inventory(deployments, observed):
    """Return (names of the clusters that differ from the inventory, errors, warnings).

    `observed` is {host: result of the observe module}. A cluster with an unobserved node is skipped.
    """
    changing, errors, warnings = [], [], []
    for name, deployment in deployments.items():
        if not modes.get_deployment_mode(deployment).has_slots:
            continue
        views = {
            node["endpoint"]: use_inventory_endpoints_in_cluster_state(
                _get_cluster_state_reported_by_node(node, observed[node["host"]]), deployment["nodes"]
            )
            for node in deployment["nodes"]
            if observed.get(node["host"])
        }
        if not all(node["endpoint"] in views for node in deployment["nodes"]):
            continue
        warnings += [
            add_context_to_message(f"deployment {name}", _describe_unknown_node(each))
            for each in find_nodes_not_in_inventory(deployment, {"nodes": views})
        ]
        if libraries := functions.find_inconsistent_libraries({"nodes": views}):
            warnings.append(
                f"[CLUSTER_FUNCTIONS_DIFFER] deployment {name}: the function libraries {', '.join(libraries)} are "
                "missing or different on some primaries. Load them on all primaries with FUNCTION LOAD REPLACE"
            )
        if any(observed.get(node["host"]) for node in deployment["leaving"]):
            # A node that is being removed is reachable but was not queried. The module queries it later.
            changing.append(name)
            continue
        try:
            have = predict_state_after_configuring_nodes(deployment, {"nodes": views})
            if steps := plan_cluster_changes(deployment, have):
                # The first node's host runs the module, so its confirmations apply.
                first = observed[deployment["nodes"][0]["host"]].get("instance") or {}
                hazards.refuse_unconfirmed_risks(steps, deployment, have, first.get("confirm", ()))
                changing.append(name)
        except NodesUnreachable:
            # The run may start the unresponsive nodes.
            changing.append(name)
        except Refused as error:
            errors += [add_context_to_message(f"deployment {name}", reason) for reason in error.args]
    return changing, errors, warnings


def check_node_removal_includes_remaining_node(deployments, playing):
    """Return an error for each Redis Cluster that is losing nodes while --limit excludes all nodes that remain."""
    return [
        f"[CLUSTER_REMOVAL_PARTIAL] deployment {name}: the remaining cluster nodes must run CLUSTER FORGET for the "
        "removed nodes, but none of them is in this run. Run without --limit"
        for name, deployment in deployments.items()
        if deployment.get("leaving") and not {node["host"] for node in deployment["nodes"]} & {*playing}
    ]


def _describe_unknown_node(node):
    where = ":".join(node.endpoint.rsplit(" ", 1))
    if node.lost:
        detail = (
            "[CLUSTER_UNKNOWN_NODE_DOWN] does not respond. Add its host to the inventory, "
            "then remove it with playbooks/redis_remove.yml"
        )
    else:
        serves = f"serves {slots.format_ranges(node.slots)}" if node.slots else "serves no slots"
        detail = (
            f"[CLUSTER_UNKNOWN_NODE] {serves}. Add its host to the inventory, "
            "or see docs/redis-cluster.md if you do not recognize it"
        )
    return insert_after_error_code(f"the cluster node {where} is not in the inventory and", detail)


def _get_cluster_state_reported_by_node(node, result):
    stopped = {"answers": False, "why": "the server is not running"}
    return (result.get("instance") or {}).get("node") or stopped
