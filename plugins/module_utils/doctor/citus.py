"""A node of Citus as the doctor sees it: its unit, where it listens, when its certificates end. Reads only."""

import json
import socket

from ansible_collections.cistern.core.plugins.module_utils.citus import data_directory, membership
from ansible_collections.cistern.core.plugins.module_utils.doctor import service as doctor_unit
from ansible_collections.cistern.core.plugins.module_utils.host import facts, logs


def observe(want, sockets):
    """Return the state of a node. Its TCP port is not probed, because the server would log that."""
    here = [each for each in sockets if each["port"] == want["port"]]
    bound = {each["address"] for each in here}
    data = data_directory.observe(want["data_dir"])
    return {
        "data": data,
        "metadata": _read_metadata(want, data),
        "unit": doctor_unit.observe(want["unit"], want["log"]),
        "sockets": here,
        "endpoints": {
            f"{address} {want['port']}": {"connects": bool(bound & {"*", "0.0.0.0", "::", *_numeric(address)})}
            for address in want["addresses"]
        },
        "packages": facts.offered(want["packages"]),
        "certificates": {path: doctor_unit.certificate(path) for path in want["certificates"]},
    }


def _read_metadata(want, data):
    """Return the node's Metadata, or None if it has databases that cannot be queried."""
    has_citus = query(want, "SELECT to_json(EXISTS (SELECT FROM pg_extension WHERE extname = 'citus'))")
    if has_citus:
        return query(want, membership.METADATA_QUERY)
    return None if has_citus is None and data["is_initialized"] and data["has_databases"] else membership.EMPTY


def query(want, statement):
    """Return the JSON value of a query, or None after an error or timeout.

    citus/client.py changes the effective user ID to connect, which would affect the probe's other threads.
    """
    psql = ["psql", "-XAtqw", f"--port={want['port']}", f"--dbname={want['database']}", f"--command={statement}"]
    options = f"PGOPTIONS=-c search_path=pg_catalog -c statement_timeout={logs.SECONDS}s"
    return json.loads(logs.run("runuser", "-u", "postgres", "--", "env", options, *psql).strip() or "null")


def _numeric(address):
    try:
        return {found[4][0] for found in socket.getaddrinfo(address, None, proto=socket.IPPROTO_TCP)}
    except OSError:
        return {address}
