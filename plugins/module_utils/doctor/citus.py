"""Inspect a Citus node: unit, sockets, metadata, packages and certificates. Read-only."""

import json
import socket

from ..citus import data_directory, membership
from ..citus.patroni import api
from ..host import facts, fs, logs, sandbox, systemd
from ..host.codes import strip_error_code
from . import service

CONNECT_TIMEOUT_MS = 2000
# On the coordinator, returns each node's state, queried over Citus' own connections as in citus/cluster.py.
NODES_QUERY = """SELECT json_object_agg(nodename || ' ' || nodeport, json_build_object(
    'active', isactive, 'synced', metadatasynced OR groupid = 0, 'reachable', success, 'reply', result))
FROM (SELECT array_agg(nodename) AS names, array_agg(nodeport) AS ports,
        array_agg('SHOW transaction_read_only'::text) AS queries
    FROM pg_dist_node WHERE noderole = 'primary') n,
    master_run_on_worker(names, ports, queries, true), pg_dist_node
WHERE nodename = node_name AND nodeport = node_port"""


def collect_citus_node_state(want, sockets):
    """Return the state of the local Citus node: data directory, metadata, unit, sockets, packages and certificates.

    Its TCP port is not probed, because the server would log that.
    """
    listeners = [each for each in sockets if each["port"] == want["port"]]
    bound = {each["address"] for each in listeners}
    data = data_directory.inspect_data_directory(want["data_dir"])
    metadata = _read_metadata(want, data)
    member = _read_member_state(want) if want.get("patroni") else None
    is_primary = member is None or member["role"] == "primary"
    is_coordinator = is_primary and metadata and metadata["group"] == 0 and metadata["nodes"]
    unit = service.collect_unit_state_and_logs(want["unit"], want["log"])
    if member:
        # The unit's main process is Patroni, not PostgreSQL.
        pid = fs.read_text_or_empty(f"{want['data_dir']}/postmaster.pid").partition("\n")[0]
        unit["replaced"] = systemd.find_binary_replaced_since_process_start(pid) if member["role"] else ""
    return {
        **({"member": member} if member else {}),
        "data": data,
        "metadata": metadata,
        "nodes": run_json_query(want, NODES_QUERY) if is_coordinator else {},
        "unit": unit,
        "sockets": listeners,
        "endpoints": {
            f"{address} {want['port']}": {"connects": bool(bound & {"*", "0.0.0.0", "::", *_resolve_address(address)})}
            for address in want["addresses"]
        },
        "updates": facts.query_package_updates(want["packages"]),
        "certificates": {path: service.read_certificate_expiry(path) for path in want["certificates"]},
    }


def _read_member_state(want):
    """Return {role, group, api_error, etcd_error} for a node with high availability.

    `role` is "primary", "standby" or, if PostgreSQL cannot be queried, None. `group` has the fields of
    patroni.contract.Group, and is None after either error.
    """
    role = run_json_query(want, "SELECT to_json(CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE 'primary' END)")
    state = {"role": role, "group": None, "api_error": "", "etcd_error": ""}
    patroni = want["patroni"]
    request = {
        "address": patroni["address"],
        "tls": patroni["tls"],
        "patroni": {"port": patroni["port"], "settings": {"synchronous_mode": patroni["is_synchronous"]}},
    }
    try:
        # Unlike /cluster, this endpoint does not query etcd.
        api.send_request(request, "GET", "/patroni")
    except api.ApiError as error:
        return {**state, "api_error": strip_error_code(error)}
    try:
        return {**state, "group": api.read_group(request)._asdict()}
    except api.ApiError as error:
        return {**state, "etcd_error": strip_error_code(error)}


def _read_metadata(want, data):
    """Return the node's Citus metadata, which is empty if the Citus extension is not installed.

    Return None if the node has databases but the query fails.
    """
    has_citus = run_json_query(want, "SELECT to_json(EXISTS (SELECT FROM pg_extension WHERE extname = 'citus'))")
    if has_citus:
        return run_json_query(want, membership.METADATA_QUERY)
    return None if has_citus is None and data["is_initialized"] and data["has_databases"] else membership.EMPTY


def run_json_query(want, statement):
    """Run an SQL query with psql and return its JSON result, or None after an error or timeout.

    psql runs in its own process because peer authentication needs the OS user postgres, and switching this process's
    user would affect all its threads. The sandbox keeps the server from attaching to it.
    """
    psql = ["psql", "-XAtqw", f"--port={want['port']}", f"--dbname={want['database']}", f"--command={statement}"]
    options = f"PGOPTIONS=-c search_path=pg_catalog -c statement_timeout={logs.SECONDS}s"
    options += f" -c citus.node_connection_timeout={CONNECT_TIMEOUT_MS}"
    try:
        output = sandbox.run(["env", options, *psql], "postgres", limits=sandbox.Limits(logs.SECONDS, libraries=None))
    except (OSError, KeyError, sandbox.Unavailable):
        return None
    return json.loads(output.stdout.strip() or "null")


def _resolve_address(address):
    try:
        return {entry[4][0] for entry in socket.getaddrinfo(address, None, proto=socket.IPPROTO_TCP)}
    except OSError:
        return {address}
