"""Whether the others of a deployment are reached by the doors to which a run moves their links. Reads only."""

import socket
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.cistern.core.plugins.module_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.contract import Have, Want

# Longer than a busy machine on the same network takes, shorter than an operator waits.
SECONDS = 3


def closed_to(want: Want, have: Have) -> list[str]:
    """Return which instances are reached by their plain port alone, as sentences, where links are to speak TLS now.

    A port at which nobody listens yet refuses at once, and its host opens it in this run; a firewall lets one wait.
    """
    running, deployment = have["running"] or {}, want["deployment"]
    if redis_tls.level(running) != "both" or str(want["port"]) != running["tls-port"]:
        return []
    others = [node for node in deployment["nodes"] if "other" in node] if deployment else []
    with ThreadPoolExecutor(max_workers=16) as pool:
        found = pool.map(_is_closed, others)
        return [_sentence(node) for node, closed in zip(others, found) if closed]


def _is_closed(node):
    address, port = node["other"].rsplit(" ", 1)
    return not _lets_in(node["address"], node["port"]) and _lets_in(address, port)


def _lets_in(address, port):
    try:
        socket.create_connection((address, int(port)), timeout=SECONDS).close()
    except ConnectionRefusedError:
        pass
    except OSError:
        return False
    return True


def _sentence(node):
    return (
        f"[TLS_PORT_UNREACHABLE] redis_tls: {node['address']} port {node['port']} cannot be reached from "
        "here, and its plain port can; open "
        "it between the hosts of the deployment (a firewall), or write another redis_tls_port"
    )
