"""Query the state of a Citus cluster on its coordinator: nodes, shards, tables and connectivity."""

from __future__ import annotations

import json
import time

from ..host.codes import add_context_to_message
from ..host.errors import Failed
from ..host.findings import Finding
from ..host.safety import Risk
from . import client, membership
from .contract import Answer, Cluster, Job, Local, Metadata, Move, Node, NodeState, Server, Shards

# The coordinator's key in Cluster["metadata"]. An empty coordinator has no registered endpoint.
COORDINATOR = "coordinator"
# Runs on each node over Citus's own connections, which also tests the address and authentication.
_PROBE_QUERY = """SELECT pg_catalog.json_build_object(
    'extension', (SELECT extversion FROM pg_catalog.pg_extension WHERE extname = 'citus'),
    'read_only', pg_catalog.current_setting('transaction_read_only')::boolean,
    'wal_level', pg_catalog.current_setting('wal_level'))"""
# Reference tables (t) are on every node, and local tables (colocation 0) never move.
_MOVABLE = "p.repmodel <> 't' AND p.colocationid <> 0"
_NOT_OF_AN_EXTENSION = """NOT EXISTS (SELECT FROM pg_catalog.pg_depend d WHERE d.classid = 'pg_class'::regclass
    AND d.objid = p.logicalrelid AND d.refclassid = 'pg_extension'::regclass AND d.deptype = 'e')"""


def format_refusal_reasons(error):
    """Combine the reasons why a change was refused into one error message that states that nothing was changed."""
    if len(error.args) == 1:
        return add_context_to_message("Nothing was changed", f"{error}.")
    return "\n".join(
        ["[CITUS_CHANGE_REFUSED] Nothing was changed, for these reasons:", *[f"- {text}." for text in error.args]]
    )


def format_endpoint(node: Node) -> str:
    """Format a node as "address port", with the address exactly as in pg_dist_node."""
    return f"{node['address']} {node['port']}"


def split_endpoint(endpoint):
    """Split an endpoint into (address, port)."""
    address, _space, port = endpoint.rpartition(" ")
    return address, int(port)


def read_citus_version_group_and_port(connection) -> Server:
    """Return the server's Citus version, node group and port. Raise Absent if the extension is missing."""
    version = client.fetch_value(connection, "SELECT extversion FROM pg_catalog.pg_extension WHERE extname = 'citus'")
    if version is None:
        raise client.Absent(
            Finding(
                "CITUS_EXTENSION_MISSING",
                "the citus extension is not installed in the database; run CREATE EXTENSION citus on every node",
            )
        )
    return {
        "extension": version,
        "group": client.fetch_value(connection, "SELECT groupid FROM pg_catalog.pg_dist_local_group"),
        "port": int(client.fetch_value(connection, "SELECT pg_catalog.current_setting('port')")),
    }


def read_cluster_state(connection, endpoints) -> Cluster:
    """Return the Citus cluster's nodes, shards and rebalance job. Also probe the unregistered nodes in `endpoints`."""
    server, known = read_citus_version_group_and_port(connection), read_nodes(connection)
    answered = probe_nodes(connection, [*known, *endpoints])
    metadata = read_metadata_of_all_nodes(connection, known, answered)
    return {
        **server,
        "metadata": metadata,
        "nodes": known,
        "job": find_rebalance_job(connection),
        "answers": answered,
        "shards": count_shards(
            connection,
            known,
            _are_all_nodes_reachable(known, answered) and not find_nodes_with_lost_or_foreign_data(metadata, {}),
        ),
        "bare": find_tables_without_replica_identity(connection),
        "local": _test_connection_to_local_hostname(connection),
    }


def read_metadata(connection) -> Metadata:
    """Read the Citus metadata (node group, nodes and shard placements) of the connected node."""
    has_citus = client.fetch_value(connection, "SELECT true FROM pg_catalog.pg_extension WHERE extname = 'citus'")
    return client.fetch_value(connection, membership.METADATA_QUERY) if has_citus else membership.EMPTY


def read_metadata_of_all_nodes(
    connection, known: dict[str, NodeState], answered: dict[str, Answer]
) -> dict[str, Metadata]:
    """Read the Citus metadata of every reachable node, through a connection to any one node.

    Return {"address port": metadata}. The coordinator's key is "coordinator" instead.
    """
    metadata = _try_read_metadata_of_all_nodes(connection, known, answered)
    if not find_nodes_with_lost_or_foreign_data(metadata, {}):
        return metadata
    # The nodes share no snapshot, so a table that is being created or dropped can appear to lack shards.
    time.sleep(0.5)
    return _try_read_metadata_of_all_nodes(connection, known, answered)


def _try_read_metadata_of_all_nodes(connection, known, answered) -> dict[str, Metadata]:
    local = read_metadata(connection)
    found = {endpoint: membership.EMPTY for endpoint, answer in answered.items() if answer["ok"]}
    coordinator = next((endpoint for endpoint, node in known.items() if node["group"] == 0), "")
    if local["group"] == 0:
        found.pop(coordinator, None)
    with_citus = [endpoint for endpoint in found if answered[endpoint]["extension"]]
    for endpoint, (success, result) in _query_nodes(connection, with_citus, membership.METADATA_QUERY).items():
        if not success:
            raise Failed(Finding("CITUS_NODE_UNREACHABLE", f"Cannot read the metadata of {endpoint}: {result}"))
        found[endpoint] = json.loads(result)
    if local["group"] == 0 or coordinator in found:
        found[COORDINATOR] = found.pop(coordinator, local)
    return found


def find_nodes_with_lost_or_foreign_data(metadata: dict[str, Metadata], hosts) -> list[Risk]:
    """Return a data loss risk for each Citus node that has lost shards or holds another node's data.

    `metadata` has each node's Citus metadata. `hosts` is {endpoint: inventory name}, with the coordinator first. The
    operator cannot override these risks with `cistern_confirm`.
    """
    if COORDINATOR not in metadata:
        return []
    endpoint, host = next(iter(hosts.items()), ("local socket", "localhost"))
    workers = [
        membership.Member(hosts.get(key, key), key, each) for key, each in metadata.items() if key != COORDINATOR
    ]
    damage = membership.find_nodes_with_lost_or_foreign_data(
        membership.Member(host, endpoint, metadata[COORDINATOR]), workers
    )
    return [risk._replace(target=None) for risk in damage.values()]


def are_all_nodes_up_with_their_shards(have: Cluster) -> bool:
    """Whether every node in pg_dist_node is reachable and has all the shards that the Citus metadata assigns to it."""
    return _are_all_nodes_reachable(have["nodes"], have["answers"]) and not find_nodes_with_lost_or_foreign_data(
        have["metadata"], {}
    )


def _are_all_nodes_reachable(known, answered) -> bool:
    return all(answered[endpoint]["ok"] for endpoint in known)


def read_nodes(connection) -> dict[str, NodeState]:
    """Read the primary nodes from pg_dist_node, as {"address port": state}. The coordinator has group 0."""
    found = client.fetch_rows(
        connection,
        "SELECT nodename, nodeport, groupid, isactive, metadatasynced, shouldhaveshards FROM pg_catalog.pg_dist_node"
        " WHERE noderole = 'primary' ORDER BY groupid",
    )
    return {
        f"{node['nodename']} {node['nodeport']}": {
            "group": node["groupid"],
            "active": node["isactive"],
            "synced": node["metadatasynced"] or node["groupid"] == 0,
            "takes": node["shouldhaveshards"],
        }
        for node in found
    }


def probe_nodes(connection, endpoints) -> dict[str, Answer]:
    """Check that each node is reachable, and read its Citus version, wal_level and read-only state.

    Return {endpoint: {ok, message, extension, wal_level, read_only}}.
    """
    return {
        endpoint: _parse_node_probe_result(*row)
        for endpoint, row in _query_nodes(connection, endpoints, _PROBE_QUERY).items()
    }


def _query_nodes(connection, endpoints, query) -> dict[str, tuple[bool, str]]:
    """Run a single-value query on each node. Return {endpoint: (success, value or error message)}."""
    unique = list(dict.fromkeys(endpoints))
    if not unique:
        return {}
    found = client.fetch_rows(
        connection,
        "SELECT node_name, node_port, success, result FROM pg_catalog.master_run_on_worker(%s, %s, %s, true)",
        (
            [split_endpoint(endpoint)[0] for endpoint in unique],
            [split_endpoint(endpoint)[1] for endpoint in unique],
            [client.restrict_remote_query(query)] * len(unique),
        ),
    )
    return {f"{row['node_name']} {row['node_port']}": (row["success"], row["result"]) for row in found}


def _parse_node_probe_result(success, result) -> Answer:
    if not success:
        return {"ok": success, "message": " ".join(result.split()), "extension": None, "wal_level": None}
    found = json.loads(result)
    return {
        "ok": success,
        "message": "",
        "extension": found["extension"],
        "wal_level": found["wal_level"],
        "read_only": found["read_only"],
    }


def count_shards(connection, known, sizes) -> dict[str, Shards]:
    """Return the number and total size of the shards on each node, counting only those that a rebalance can move.

    The result is {endpoint: {count, bytes}}. `bytes` is None unless `sizes` is true.
    """
    found = client.fetch_rows(
        connection,
        "SELECT n.nodename || ' ' || n.nodeport AS place, count(*) AS count FROM pg_catalog.pg_dist_placement pl"
        " JOIN pg_catalog.pg_dist_shard s USING (shardid) JOIN pg_catalog.pg_dist_partition p USING (logicalrelid)"
        " JOIN pg_catalog.pg_dist_node n ON n.groupid = pl.groupid AND n.noderole = 'primary'"
        f" WHERE {_MOVABLE} AND {_NOT_OF_AN_EXTENSION} GROUP BY 1",
    )
    counts = {row["place"]: row["count"] for row in found}
    total = dict.fromkeys(known, None)
    if sizes:
        found = client.fetch_rows(
            connection,
            "SELECT nodename || ' ' || nodeport AS place, sum(shard_size)::bigint AS bytes FROM pg_catalog.citus_shards"
            " WHERE citus_table_type NOT IN ('reference', 'local') GROUP BY 1",
        )
        total = {**dict.fromkeys(known, 0), **{row["place"]: row["bytes"] or 0 for row in found}}
    return {endpoint: {"count": counts.get(endpoint, 0), "bytes": total[endpoint]} for endpoint in known}


def find_tables_without_replica_identity(connection) -> list[str]:
    """Return the distributed and reference tables that lack the replica identity needed for logical replication."""
    found = client.fetch_rows(
        connection,
        "SELECT c.oid::regclass::text AS name FROM pg_catalog.pg_dist_partition p"
        " JOIN pg_catalog.pg_class c ON c.oid = p.logicalrelid"
        f" WHERE p.colocationid <> 0 AND c.relkind = 'r' AND {_NOT_OF_AN_EXTENSION} AND NOT "
        f"{HAS_REPLICA_IDENTITY} ORDER BY 1",
    )
    return [client.strip_public_schema(row["name"]) for row in found]


# SQL condition: the pg_class row `c` has a replica identity.
HAS_REPLICA_IDENTITY = """(c.relreplident = 'f' OR EXISTS (SELECT FROM pg_catalog.pg_index i WHERE i.indrelid = c.oid
    AND CASE c.relreplident WHEN 'i' THEN i.indisreplident WHEN 'd' THEN i.indisprimary ELSE false END))"""


def find_rebalance_job(connection) -> Job | None:
    """Return the ID and state of the active Citus rebalance job, or None."""
    found = client.fetch_rows(
        connection,
        "SELECT job_id AS id, state::text FROM pg_catalog.pg_dist_background_job WHERE job_type = 'rebalance'"
        " AND state IN ('scheduled', 'running', 'cancelling', 'failing') ORDER BY job_id DESC LIMIT 1",
    )
    return found[0] if found else None


def read_rebalance_plan(connection, strategy=None) -> list[Move]:
    """Return the shard moves that a Citus rebalance would make. Colocated shards count as one move."""
    found = client.fetch_rows(
        connection,
        "SELECT m.table_name::text AS name, m.shardid AS shard, p.colocationid AS colocation,"
        " s.shardminvalue AS low, m.sourcename || ' ' || m.sourceport AS source,"
        " m.targetname || ' ' || m.targetport AS target"
        " FROM pg_catalog.get_rebalance_table_shards_plan(rebalance_strategy := %s) m"
        " JOIN pg_catalog.pg_dist_shard s ON s.shardid = m.shardid"
        " JOIN pg_catalog.pg_dist_partition p ON p.logicalrelid = s.logicalrelid",
        (strategy,),
    )
    sizes = {}
    if found:  # The plan reports every size as 0.
        sizes = {
            row["shard"]: row["bytes"]
            for row in client.fetch_rows(
                connection, "SELECT shardid AS shard, shard_size AS bytes FROM pg_catalog.citus_shards"
            )
        }
    moves: dict = {}
    for row in found:
        key = (row["colocation"], row["low"], row["source"], row["target"])
        move = moves.setdefault(key, {"tables": [], "bytes": 0, "from": row["source"], "to": row["target"]})
        move["tables"].append(client.strip_public_schema(row["name"]))
        move["bytes"] += sizes.get(row["shard"]) or 0
    return list(moves.values())


def _test_connection_to_local_hostname(connection) -> Local:
    """Test whether this server can connect to itself at citus.local_hostname, as its background workers must."""
    name = client.fetch_value(connection, "SELECT pg_catalog.current_setting('citus.local_hostname')")
    port = client.fetch_value(connection, "SELECT pg_catalog.current_setting('port')")
    endpoint = f"{name} {port}"
    return {"name": name, **probe_nodes(connection, [endpoint])[endpoint]}


def find_shard_move_blockers(have: Cluster, mode, hosts) -> list[str]:
    """Return the problems that would make every shard move fail. Citus would retry each move for half an hour."""
    problems = []
    if not have["local"]["ok"]:
        problems.append(
            "[CITUS_LOCAL_HOSTNAME_UNREACHABLE] shard moves require this server to reach itself at "
            f"{have['local']['name']}, but the connection fails ({have['local']['message']}); set citus.local_hostname "
            "to this server's address"
        )
    if mode == "block_writes":
        return problems
    for endpoint, answer in have["answers"].items():
        if answer["ok"] and answer["wal_level"] != "logical":
            problems.append(
                f"[CITUS_WAL_LEVEL_NOT_LOGICAL] {hosts.get(endpoint, endpoint)} has wal_level {answer['wal_level']}; "
                "set it to logical and restart, or set shard_transfer_mode to `block_writes`"
            )
    if have["bare"] and mode == "auto":
        several = len(have["bare"]) > 1
        problems.append(
            f"[CITUS_REPLICA_IDENTITY_MISSING] {', '.join(have['bare'])} {'have' if several else 'has'} no primary "
            "key or replica identity, which shard moves require; add one to "
            f"{'each table' if several else 'the table'} (ALTER TABLE {have['bare'][0]} REPLICA IDENTITY FULL), or "
            "set shard_transfer_mode to `block_writes`"
        )
    return problems
