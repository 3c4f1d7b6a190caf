"""Check that the other members' TLS ports are reachable before replication switches to them. Read-only."""

import socket
from concurrent.futures import ThreadPoolExecutor

from .. import tls
from .contract import Have, Want

# The connection timeout, long enough for a busy host on the same network.
CONNECT_TIMEOUT_SECONDS = 3


def check_tls_ports(want: Want, have: Have) -> list[str]:
    """Before replication switches to TLS, return an error for each instance whose TLS port a firewall blocks.

    A connection timeout counts as blocked. "Connection refused" does not: the instance may not be listening on its TLS
    port yet.
    """
    running, deployment = have["running"] or {}, want["deployment"]
    if tls.detect_tls_migration_level(running) != "both" or str(want["port"]) != running["tls-port"]:
        return []
    others = [node for node in deployment["nodes"] if "other" in node] if deployment else []
    with ThreadPoolExecutor(max_workers=16) as pool:
        found = pool.map(_is_tls_port_blocked, others)
        return [_format_unreachable_port_error(node) for node, closed in zip(others, found) if closed]


def _is_tls_port_blocked(node):
    address, port = node["other"].rsplit(" ", 1)
    return not _is_port_not_firewalled(node["address"], node["port"]) and _is_port_not_firewalled(address, port)


def _is_port_not_firewalled(address, port):
    try:
        socket.create_connection((address, int(port)), timeout=CONNECT_TIMEOUT_SECONDS).close()
    except ConnectionRefusedError:
        pass
    except OSError:
        return False
    return True


def _format_unreachable_port_error(node):
    return (
        f"[TLS_PORT_UNREACHABLE] redis_tls: {node['address']} port {node['port']} is unreachable from this host, "
        "although the plaintext port at that address is reachable. Open the TLS port in the firewall between the "
        "deployment's hosts, or change redis_tls_port"
    )
