"""The TLS migration level of a server, and the endpoints of instances that listen on two ports. Pure functions."""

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

# A migration advances one level at a time. plugin_utils/redis/tls.py describes the levels.
LINKED = "linked"
LEVELS = ("off", "both", LINKED, "required")
# After failover-timeout (in milliseconds), Sentinel reconfigures a replica that uses a different port of the primary
# than Sentinel does. This value allows one day between the move of the replicas and that of the Sentinels.
MIGRATION_FAILOVER_TIMEOUT = ("failover-timeout", "86400000")


def detect_level(settings):
    """Return a server's TLS migration level (off, both, linked or required) from its settings, or "" without any.

    A server whose certificate Cistern does not manage has the level `off`.
    """
    if not settings:
        return ""
    if settings.get("tls-port", "0") == "0" or not settings.get("tls-cert-file", "").startswith(trust.DIRECTORY):
        return LEVELS[0]
    if settings.get("port") == "0":
        return LEVELS[3]
    return LINKED if "yes" in (settings.get("tls-replication"), settings.get("tls-cluster")) else LEVELS[1]


def map_alternative_endpoints(nodes) -> dict[str, str]:
    """Map the second endpoint of each instance that has both a plaintext and a TLS port to its inventory endpoint."""
    return {node["other"]: Endpoint(node["address"], node["port"]).key() for node in nodes if "other" in node}


def normalize_node_endpoints(view: NodeView, nodes) -> NodeView:
    """Return a node's cluster view with each peer's second (plaintext or TLS) endpoint replaced by the inventory's."""
    declared = map_alternative_endpoints(nodes)
    if not declared or "knows" not in view:
        return view
    known = {
        name: {**peer, "endpoint": declared.get(peer["endpoint"], peer["endpoint"])}
        for name, peer in view["knows"].items()
    }
    return typing.cast("NodeView", {**view, "knows": known})


def normalize_endpoints(view: View, deployment: Deployment) -> View:
    """Return a deployment's state with each instance under its inventory endpoint, not its other (TLS or plain) one."""
    declared = map_alternative_endpoints(deployment["nodes"])
    if not declared:
        return view

    def normalize(endpoint):
        return declared.get(endpoint, endpoint)

    states: dict[str, NodeState] = {}
    sentinels: dict[str, SentinelState] = {}
    for endpoint, state in view["nodes"].items():
        links = (
            {"of": normalize(state["of"]), "replicas": [*map(normalize, state["replicas"])]} if state["answers"] else {}
        )
        states[endpoint] = typing.cast("NodeState", {**state, **links})
    for endpoint, sentinel in view["sentinels"].items():
        links = {"primary": normalize(sentinel["primary"]), "replicas": [*map(normalize, sentinel["replicas"])]}
        sentinels[endpoint] = typing.cast("SentinelState", {**sentinel, **links})
    return {"nodes": states, "sentinels": sentinels}
