"""How far TLS is introduced at a server, and what has two doors meanwhile. Pure."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import Endpoint
from ansible_collections.cistern.core.plugins.module_utils.redis import trust
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import NodeView
from ansible_collections.cistern.core.plugins.module_utils.redis.contract import (
    Deployment,
    NodeState,
    SentinelState,
    View,
)

# Each leaves what works at the one before it at work; plugin_utils/redis/tls.py says what they are.
LINKED = "linked"
LEVELS = ("off", "both", LINKED, "required")
# A Sentinel turns a replica back that follows its primary by another door than the Sentinel knows, after this time in
# milliseconds. It has a day from when the replicas change doors until it does itself.
PATIENT = ("failover-timeout", "86400000")


def level(settings):
    """Return the level of a server by its settings, as CONFIG GET has them; '' without any.

    Where somebody has let it speak TLS with a certificate of his own, none is introduced.
    """
    if not settings:
        return ""
    if settings.get("tls-port", "0") == "0" or not settings.get("tls-cert-file", "").startswith(trust.FOLDER):
        return LEVELS[0]
    if settings.get("port") == "0":
        return LEVELS[3]
    return LINKED if "yes" in (settings.get("tls-replication"), settings.get("tls-cluster")) else LEVELS[1]


def doors_of(nodes) -> dict[str, str]:
    """Return {other endpoint: endpoint} of instances that have two."""
    return {node["other"]: Endpoint(node["address"], node["port"]).key() for node in nodes if "other" in node}


def node_by_one_door(view: NodeView, nodes) -> NodeView:
    """Return what a node of a cluster says with each of `nodes` under its endpoint."""
    doors = doors_of(nodes)
    if not doors or "knows" not in view:
        return view
    known = {
        name: {**each, "endpoint": doors.get(each["endpoint"], each["endpoint"])}
        for name, each in view["knows"].items()
    }
    return typing.cast("NodeView", {**view, "knows": known})


def by_one_door(seen: View, deployment: Deployment) -> View:
    """Return what was seen with each instance under its endpoint; one with TLS beside plain text is known by two."""
    doors = doors_of(deployment["nodes"])
    if not doors:
        return seen

    def known(endpoint):
        return doors.get(endpoint, endpoint)

    states: dict[str, NodeState] = {}
    sentinels: dict[str, SentinelState] = {}
    for endpoint, state in seen["nodes"].items():
        more = {"of": known(state["of"]), "replicas": [*map(known, state["replicas"])]} if state["answers"] else {}
        states[endpoint] = typing.cast("NodeState", {**state, **more})
    for endpoint, each in seen["sentinels"].items():
        about = {"primary": known(each["primary"]), "replicas": [*map(known, each["replicas"])]}
        sentinels[endpoint] = typing.cast("SentinelState", {**each, **about})
    return {"nodes": states, "sentinels": sentinels}
