"""Check a Redis Cluster node from its own host: test its cluster bus port and report its state. Read-only."""

from __future__ import annotations

import contextlib
import os
import socket
import typing

from ...host import files
from .. import configuration, modes
from ..cluster.contract import Member, NodeView
from .contract import Have, Want

CONNECT_TIMEOUT_SECONDS = 2


def build_cluster_node_report(want: Want, have: Have) -> dict:
    """Return the data that the Ansible controller needs from this node to plan Redis Cluster changes.

    `node` is the cluster state that this node reports, and `confirm` lists the names that the operator passed in
    `cistern_confirm`. Return {} outside cluster mode.
    """
    if not want["deployment"] or not modes.get_deployment_mode(want["deployment"]).has_slots:
        return {}
    return {"node": have["node"] or _build_state_of_stopped_node(want, have), "confirm": want["confirm"]}


def _build_state_of_stopped_node(want: Want, have: Have) -> NodeView:
    conf = want["conf"]["content"]
    path = os.path.join(
        configuration.get_directive_value(conf, "dir"),
        configuration.get_directive_value(conf, "cluster-config-file", "nodes.conf"),
    )
    found, data = files.read_file_states([path])[path], have["data"]
    lines = (found["text"] or "").splitlines() if found else []
    return {
        "answers": False,
        "why": "its server is not running",
        "is_member": any("@" in line and "myself" not in line for line in lines),
        "keys": data["keys"] if data else 0,
    }


def check_cluster_config_file(want: Want, have: Have) -> list[str]:
    """Return an error if a node would restart with another cluster-config-file, and so lose its ID and its slots."""
    path = want["conf"]["path"]
    found = have["files"].get(path)
    previous = (found["text"] or "") if found else ""
    old, new = (
        configuration.get_directive_value(text, "cluster-config-file", "nodes.conf")
        for text in (previous, want["conf"]["content"] or "")
    )
    if old == new or configuration.get_directive_value(previous, "cluster-enabled") != "yes":
        return []
    return [
        f"[CLUSTER_CONFIG_FILE_DIFFERS] This node stores its ID and its slots in {old}, but would restart with {new}. "
        f"Stop {want['unit']}, move that file to {new} in the data directory, remove cluster-config-file from {path}, "
        "and start the server again. If the node is a primary, fail over to its replica first."
    ]


def check_cluster_bus_address(want: Want, have: Have) -> list[str]:
    """Return an error if changing a running node's address or port would make its cluster bus unreachable.

    CONFIG SET bind and port reopen only the client sockets (applyBind and updatePort in src/config.c).
    """
    running, wanted = have["running"], have["wanted"]
    if not running or not have["node"]:
        return []
    # Port 0 is a step of the migration to TLS, which keeps the bus port.
    values = [{running[name], wanted[name]} for name in ("bind", "cluster-announce-ip", "port")]
    if all(len(pair) == 1 or "0" in pair for pair in values):
        return []
    [node] = [typing.cast(Member, each) for each in want["deployment"]["nodes"] if each["host"] == want["host"]]
    address, port = node["address"], node["bus_port"]
    # Other errors prove nothing: a host may be unable to reach its own address behind NAT.
    with contextlib.suppress(OSError):
        try:
            socket.create_connection((address, port), CONNECT_TIMEOUT_SECONDS).close()
        except ConnectionRefusedError:
            return [
                f"[CLUSTER_BUS_NOT_LISTENING] The cluster bus does not listen on {address} port {port}, and Redis "
                "cannot change the bus address while running, so the other nodes could not reach this node. Stop "
                f"Redis with `systemctl stop {want['unit']}` and rerun. If the node is a primary, fail over to its "
                "replica first; see docs/redis-cluster.md."
            ]
    return []
