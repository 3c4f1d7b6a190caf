"""Observe a server that is to be removed, and the primary of its deployment. Read-only."""

from __future__ import annotations

import contextlib
import glob
import os

from ...host import files, fs, systemd
from ...host.errors import Refused
from ...host.findings import Finding
from .. import configuration, connection, data_files, flavors, modes, runtime, tls, topology
from ..cluster.cluster_state import select_reachable_nodes
from ..cluster.observe import ERRORS, Nodes
from ..connection import parse_pairs
from ..sentinel import conf as sentinel_conf
from ..topology import Deployment, Node, NodeState
from .contract import Have, Want

FILE_NAMES = {
    "dbfilename": "dump.rdb",
    "appenddirname": "appendonlydir",
    "appendfilename": "appendonly.aof",
    "cluster-config-file": "nodes.conf",
}
NO_PRIMARY: NodeState = {"answers": False, "why": "no primary responds"}


def read_state_before_removal(want: Want) -> Have:
    """Return the server's unit, files and data, and the state of its primary."""
    _refuse_other_flavor(want["unit"])
    conf = _read_conf(want)
    unit = systemd.read_unit_state(want["unit"])
    if want["deployment"] and unit["active"] == "active":
        _refuse_during_tls_migration(want["deployment"], conf)
    state = _query_local_instance_state(want) if want["data_dir"] and unit["active"] == "active" else None
    archives = [*fs.glob(glob.escape(want["conf"]) + ".removed-before-*"), want["conf"] + ".removed"]
    confs = [want["conf"], *archives] if want["delete_conf"] else [want["conf"]]
    # The configuration is deleted after the data. Without it, files with the default names belong to another server.
    has_data = want["data_dir"] and (conf or not want["delete_conf"])
    have: Have = {
        "unit": unit,
        "files": [path for path in [*confs, *want["files"]] if fs.lexists(path)],
        "data": list_data_files(want["data_dir"], conf, unit["active"] == "active") if has_data else [],
        "decision": None,
        "serves": [],
        "membership": [],
        "monitors": list(sentinel_conf.parse_config(conf)["monitors"]),
        "state": state,
        "stored": None,
        "primary": None,
        "required_replicas": 0,
        "remaining_replicas": 0,
    }
    if want["deployment"] and want["data_dir"] and not state:
        settings = {
            name: configuration.get_directive_value(conf, name) for name in (*data_files.DEFAULTS, "appendonly")
        }
        have["stored"] = data_files.inspect_rdb_and_aof_files({**settings, "dir": want["data_dir"]}, count_keys=True)
    passwords = [want["password"], configuration.get_directive_value(conf, "requirepass")]
    if want["deployment"] and modes.get_deployment_mode(want["deployment"]).has_slots:
        view = Nodes([_build_local_instance_entry(want["deployment"])], passwords).query_node_state(
            want["deployment"]["me"]
        )
        have["serves"] = view["knows"][view["id"]]["slots"] if view["answers"] else None
        path = os.path.join(want["data_dir"], _get_file_names(conf)["cluster-config-file"])
        have["membership"] = [path] if fs.exists(path) else []
        have["data"] = [each for each in have["data"] if each != path]
        have["primary"] = _query_shard_primary(want["deployment"], passwords, view.get("id"))
    elif want["deployment"]:
        seen, decision = topology.wait_for_primary(
            lambda: _query_instances_and_sentinels(want["deployment"], passwords, want["sentinel_passwords"]),
            want["deployment"],
        )
        have["decision"] = decision
        primary = seen["nodes"].get(decision.primary or "", NO_PRIMARY)
        have["primary"] = primary if primary.get("role") == "primary" else NO_PRIMARY
        if primary.get("role") == "primary":
            others = [each for endpoint, each in seen["nodes"].items() if endpoint != want["deployment"]["me"]]
            have["remaining_replicas"] = sum(each.get("of") == decision.primary and each["link"] for each in others)
            have["required_replicas"] = _query_min_replicas_to_write(str(decision.primary), passwords)
    return have


def _query_min_replicas_to_write(endpoint: str, passwords) -> int:
    """Return the setting, or 0 if min-replicas-max-lag is 0, which disables it (redis.conf)."""
    address, port = endpoint.rsplit(" ", 1)
    client = connection.connect_remote(address, port, passwords, topology.TIMEOUT)
    settings = parse_pairs(client.execute_command("CONFIG", "GET", "min-replicas-*"))
    return int(settings["min-replicas-to-write"]) if int(settings["min-replicas-max-lag"]) else 0


def _refuse_other_flavor(unit):
    """Raise Refused if the unit belongs to a flavor that is not the installed one, which would keep running."""
    wanted, installed = flavors.get_flavor_by_name(unit.partition("-")[0]), flavors.find_installed_flavor()
    if installed and installed != wanted:
        raise Refused(flavors.describe_flavor_mismatch(wanted, installed))


def _read_conf(want: Want) -> str:
    """Return the text of the configuration file, which an earlier removal may have renamed."""
    found = files.read_file_states([want["conf"], want["conf"] + ".removed"])
    return next((each["text"] for each in found.values() if each), "")


def connect_to_local_instance(want: Want):
    """Return a client of the local instance. Raises ERRORS."""
    conf = _read_conf(want)
    addresses = [
        address.lstrip("-") for address in configuration.get_directive_value(conf, "bind", "127.0.0.1").split()
    ]
    ports = runtime.list_ports(
        {
            "port": configuration.get_directive_value(conf, "port", "6379"),
            "tls-port": configuration.get_directive_value(conf, "tls-port", "0"),
        }
    )
    return connection.connect_to_server(
        addresses, ports, [want["password"], configuration.get_directive_value(conf, "requirepass")], 0
    )


def _query_local_instance_state(want: Want) -> NodeState | None:
    try:
        return topology.parse_node_state(connect_to_local_instance(want).info())
    except ERRORS:
        return None


def _query_shard_primary(deployment, passwords, own_id) -> NodeState | None:
    """Return the state of the primary of this node's shard, or None if the node belongs to no shard with slots."""
    nodes = Nodes([*deployment["nodes"], *deployment.get("leaving", [])], passwords)
    views = select_reachable_nodes(nodes.query_all_nodes())
    if not views:
        return NO_PRIMARY
    knows = max((view["knows"] for view in views.values()), key=len)
    own = [name for name, each in knows.items() if name == own_id or each["endpoint"] == deployment["me"]]
    primaries = {knows[name]["of"] or name for name in own} & {name for name, each in knows.items() if each["slots"]}
    for endpoint, view in views.items():
        if view["id"] in primaries:
            return topology.parse_node_state(nodes.client(endpoint).info())
    return NO_PRIMARY if primaries else None


def _refuse_during_tls_migration(deployment: Deployment, conf):
    """Raise Refused if the deployment is switching TLS on or off, because its ports may differ from the inventory."""
    names = ("port", "tls-port", "tls-cert-file", "tls-replication", "tls-cluster")
    present = tls.detect_tls_migration_level(
        {name: configuration.get_directive_value(conf, name, "0") for name in names} if conf else {}
    )
    if present and present != deployment.get("tls", present):
        raise Refused(
            Finding(
                "TLS_MIGRATION_IN_PROGRESS",
                f"{deployment['name']} is migrating from the TLS mode {present} to {deployment['tls']}. Nothing was "
                "removed",
                "Run playbooks/redis.yml until the migration is complete, then rerun the removal.",
                subject="redis_tls",
            )
        )


def _query_instances_and_sentinels(deployment: Deployment, passwords, sentinel_passwords):
    """Query the deployment's members, including the instance being removed, which may still be the primary."""
    whole: Deployment = {
        **deployment,
        "me": None,
        "nodes": [*deployment["nodes"], _build_local_instance_entry(deployment)],
    }
    return topology.query_deployment_state(whole, passwords, sentinel_passwords)


def wait_for_aof_rewrite_before_stop(want: Want) -> None:
    """Wait for any AOF rewrite that would prevent the instance from stopping.

    Does nothing if the instance is unreachable or its whole deployment is being removed.
    """
    if want["deployment"]:
        with contextlib.suppress(*ERRORS):
            runtime.wait_for_aof_rewrite_before_stop(connect_to_local_instance(want))


def _build_local_instance_entry(deployment: Deployment) -> Node:
    address, port = str(deployment["me"]).split(" ")
    return {"host": "this instance", "address": address, "port": int(port)}


def list_data_files(directory, text, runs):
    """Return the paths of an instance's RDB file, AOF files and nodes.conf. `text` is its redis.conf.

    Nothing else in `directory` is listed, because it may belong to other instances. If the server is running (`runs`),
    the RDB file is listed even if it does not exist yet, because the server may write it before it stops.
    """
    names = _get_file_names(text)
    found = {name for name in names.values() if fs.lexists(os.path.join(directory, name))}
    if runs:
        found.add(names["dbfilename"])
    return sorted(os.path.join(directory, name) for name in found)


def _get_file_names(text: str) -> dict[str, str]:
    """Return {directive: name} for the data files in a redis.conf. Raises Refused if one is a path."""
    names = {name: configuration.get_directive_value(text, name, default) for name, default in FILE_NAMES.items()}
    for directive, name in names.items():
        if "/" in name or name in ("", ".", ".."):
            raise Refused(
                Finding(
                    "REDIS_PATH_OUTSIDE_DATA_DIR",
                    f"The instance's configuration file sets {directive} to {name!r}, which is not a name in the data "
                    "directory. Nothing was removed",
                    "Correct or delete that line, and rerun.",
                )
            )
    return names
