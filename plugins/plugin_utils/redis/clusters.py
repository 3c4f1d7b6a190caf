"""A Redis Cluster of the inventory: what its planner is told of it, and what the planner says of what was found."""

from __future__ import annotations

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context, with_prefix
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import functions, hazards
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import as_configured
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.plan import Silent, plan
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import strangers
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer


def declared(members, nodes, options):
    """Return what a deployment has more where it is a cluster, {nodes, replicas, rebalance}; else nothing."""
    first = members[0]
    if not modes.of(first.get("redis_mode", options)).has_slots:
        return {}
    rebalance = first.get("redis_cluster_rebalance", options)
    return {
        "nodes": [
            {
                **node,
                "bus_port": _bus_port(each, options),
                "machine": " ".join(map(str, each.machine)),
                "zone": str(each.get("redis_zone", options) or ""),
                "maxmemory": each.maxmemory(),
                "guarded": each.guarded,
            }
            for each, node in zip(members, nodes)
        ],
        "replicas": integer(first.get("redis_cluster_replicas", options), 1),
        # a word that is none is told by the check of the variables
        "rebalance": boolean(rebalance, strict=False),
        # nodes that are to be taken away, and the names of all hosts that go
        "leaving": [],
        "gone": [],
    }


def replaced(instances):
    """Return the names of the hosts whose place another one of their cluster takes."""
    known = {each.name: each for each in instances}
    pairs = [(each, known.get(str(each.values.get("redis_replace") or ""))) for each in instances]
    return {
        gone.name
        for each, gone in pairs
        if gone
        and modes.of(each.mode()).has_slots
        and each.values.get("redis_deployment") == gone.values.get("redis_deployment")
        # itself, or one that takes a place itself
        and not gone.values.get("redis_replace")
    }


def _bus_port(instance, options):
    """Return the port at which the others reach the bus of an instance."""
    return integer(instance.directives().get("cluster-announce-bus-port"), 0) or instance.bus_port(options)


def differing(deployments, observed):
    """Return (names of the clusters that are not what is declared, what keeps one from becoming so, risks).

    The latter are sentences. `observed` are {host: result of the module observe}. What a host that was not asked would
    say, nobody knows here.
    """
    found, wrong, risks = [], [], []
    for name, deployment in deployments.items():
        if not modes.of_deployment(deployment).has_slots:
            continue
        views = {
            node["endpoint"]: redis_tls.node_by_one_door(_view(node, observed[node["host"]]), deployment["nodes"])
            for node in deployment["nodes"]
            if observed.get(node["host"])
        }
        if not all(node["endpoint"] in views for node in deployment["nodes"]):
            continue
        risks += [
            with_context(f"deployment {name}", _stranger(each)) for each in strangers(deployment, {"nodes": views})
        ]
        if libraries := functions.find_inconsistent({"nodes": views}):
            risks.append(
                f"[CLUSTER_FUNCTIONS_DIFFER] deployment {name}: the function libraries {', '.join(libraries)} are "
                "missing or different on some primaries. Load them on all primaries with FUNCTION LOAD REPLACE"
            )
        if any(observed.get(node["host"]) for node in deployment["leaving"]):
            # its machine is there, and the node was not asked: the run does
            found.append(name)
            continue
        try:
            have = as_configured(deployment, {"nodes": views})
            if steps := plan(deployment, have):
                # The first node's host runs the module, so its confirmations apply.
                first = observed[deployment["nodes"][0]["host"]].get("instance") or {}
                hazards.guard(steps, deployment, have, first.get("confirm", ()))
                found.append(name)
        except Silent:
            # the run may start them
            found.append(name)
        except Refused as error:
            wrong += [with_context(f"deployment {name}", reason) for reason in error.args]
    return found, wrong, risks


def left_alone(deployments, playing):
    """Return what is wrong where nodes leave a cluster and none that stays is in the run, to empty and forget them."""
    return [
        f"[CLUSTER_REMOVAL_PARTIAL] deployment {name}: none of its hosts that stay is in this run, "
        "and they have to forget those that leave; run "
        "it without --limit"
        for name, deployment in deployments.items()
        if deployment.get("leaving") and not {node["host"] for node in deployment["nodes"]} & {*playing}
    ]


def _stranger(stranger):
    where = ":".join(stranger.endpoint.rsplit(" ", 1))
    if stranger.lost:
        does = (
            "[CLUSTER_UNKNOWN_NODE_DOWN] does not answer; take it out by playbooks/redis_remove.yml, "
            "with its host in the inventory"
        )
    else:
        serves = f"serves {redis_slots.shown(stranger.slots)}" if stranger.slots else "serves no slots"
        does = (
            f"[CLUSTER_UNKNOWN_NODE] {serves}; write its host into the inventory, "
            "or see docs/redis-cluster.md if you do not know it"
        )
    return with_prefix(f"{where} is a node of it that the inventory lacks, and", does)


def _view(node, result):
    silent = {"answers": False, "why": "its server does not run"}
    return (result.get("instance") or {}).get("node") or silent
