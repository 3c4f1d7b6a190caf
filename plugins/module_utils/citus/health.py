"""Check the health of a Citus cluster and the connections between its nodes."""

import contextlib
import typing

from ..host.codes import strip_error_code
from ..host.errors import Failed
from . import client, cluster
from .contract import Cluster


def evaluate_health(have: Cluster, hosts) -> list[str]:
    """Return a message for each node that is unreachable, inactive, read-only, out of sync or missing data. No I/O.

    `hosts` is {endpoint: inventory host}.
    """
    found = [str(risk) for risk in cluster.find_nodes_with_lost_or_foreign_data(have["metadata"], hosts)]
    for endpoint, node in have["nodes"].items():
        name, answer = hosts.get(endpoint, endpoint), have["answers"][endpoint]
        if not answer["ok"]:
            found.append(f"[CITUS_NODE_UNREACHABLE] {name} is unreachable ({answer['message']})")
        elif not node["active"]:
            found.append(f"[CITUS_NODE_INACTIVE] {name} is inactive, so its shards are not queried")
        elif answer.get("read_only"):
            found.append(
                f"[CITUS_NODE_READ_ONLY] {name} rejects writes: it is in recovery or has default_transaction_read_only"
            )
        elif not node["synced"]:
            found.append(f"[CITUS_METADATA_NOT_SYNCED] {name} cannot serve queries because its metadata is not in sync")
    return found


def find_cluster_health_problems(params) -> list[str]:
    """Connect to the local node and return the cluster's problems. `params` are the options of citus_health."""
    hosts = {cluster.format_endpoint(node): node["host"] for node in params["nodes"]}
    try:
        with contextlib.closing(client.connect_to_local_server({**params, **client.OBSERVE_TIMEOUT})) as connection:
            nodes = cluster.read_nodes(connection)
            answers = cluster.probe_nodes(connection, nodes)
            metadata = cluster.read_metadata_of_all_nodes(connection, nodes, answers)
    except Failed as error:
        return [str(error)]
    except (client.Absent, client.Error) as error:
        return [f"[CITUS_NODE_UNREACHABLE] cannot query the local node: {strip_error_code(client.format_error(error))}"]
    return evaluate_health(typing.cast("Cluster", {"nodes": nodes, "answers": answers, "metadata": metadata}), hosts)


def find_failed_connections(connection, hosts) -> list[str]:
    """Test a connection from every node to every other. Return "from A to B" for each one that fails.

    citus_check_cluster_node_health() opens new connections, so it tests the current certificates and pg_hba.conf rules.
    """
    rows = client.fetch_rows(
        connection,
        "SELECT from_nodename || ' ' || from_nodeport AS source, to_nodename || ' ' || to_nodeport AS target, result"
        " FROM pg_catalog.citus_check_cluster_node_health()",
    )
    names = {key: [hosts.get(row[key], row[key]) for row in rows] for key in ("source", "target")}
    return [
        f"from {source} to {target}"
        for source, target, row in zip(names["source"], names["target"], rows)
        if row["result"] is not True
    ]


def find_missing_data(connection) -> list[str]:
    """Return a message, without a remedy, for each node that lacks shards or holds another node's data."""
    nodes = cluster.read_nodes(connection)
    metadata = cluster.read_metadata_of_all_nodes(connection, nodes, cluster.probe_nodes(connection, nodes))
    return [risk.loss for risk in cluster.find_nodes_with_lost_or_foreign_data(metadata, {})]
