"""Detect how far a Redis server has migrated to TLS, and map between its plaintext and TLS ports."""

from __future__ import annotations

import typing

from ..host.endpoint import Endpoint
from . import trust
from .cluster.contract import NodeView
from .contract import Deployment, NodeState, SentinelState, View

# A migration advances one level at a time. plugin_utils/redis/tls.py describes the levels.
LINKED = "linked"
LEVELS = ("off", "both", LINKED, "required")
# After failover-timeout (in milliseconds), Sentinel reconfigures a replica that uses a different port of the primary
# than Sentinel does. This value allows one day between the move of the replicas and that of the Sentinels.
MIGRATION_FAILOVER_TIMEOUT = ("failover-timeout", "86400000")


def detect_tls_migration_level(settings):
    """Return how far a Redis server has migrated to TLS, according to its settings, or "" if there are none.

    The levels are `off` (no TLS with a certificate that Cistern manages), `both` (plaintext and TLS ports are open),
    `linked` (replication or the cluster bus also uses TLS) and `required` (the plaintext port is closed).
    """
    if not settings:
        return ""
    if settings.get("tls-port", "0") == "0" or not settings.get("tls-cert-file", "").startswith(trust.DIRECTORY):
        return LEVELS[0]
    if settings.get("port") == "0":
        return LEVELS[3]
    return LINKED if "yes" in (settings.get("tls-replication"), settings.get("tls-cluster")) else LEVELS[1]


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


def use_inventory_endpoints_in_cluster_state(view: NodeView, nodes) -> NodeView:
    """Return a node's CLUSTER NODES view with each peer's port (TLS or plaintext) replaced by its inventory port."""
    declared = map_tls_and_plaintext_endpoints_to_inventory(nodes)
    if not declared or "knows" not in view:
        return view
    known = {
        name: {**peer, "endpoint": declared.get(peer["endpoint"], peer["endpoint"])}
        for name, peer in view["knows"].items()
    }
    return typing.cast("NodeView", {**view, "knows": known})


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
