"""Connections from the pre-start data check (start guard) to the other instances, with redis.conf's credentials."""

from __future__ import annotations

import contextlib
import os
import socket
import time
from concurrent.futures import ThreadPoolExecutor

from ...host import fs
from ...host.endpoint import Endpoint
from .. import data_files, data_sets
from ..cluster import nodes as cluster_nodes
from ..connection import Client, Connection, ErrorReply, RedisError, parse_pairs
from .decision import Peer

QUERY_TIMEOUT_SECONDS = 3
# A server sends a newline every second while it prepares the snapshot.
TRANSFER_TIMEOUT_SECONDS = 60
ERRORS = (OSError, RedisError, ErrorReply)


class Peers:
    """Queries the other instances of the deployment, and promotes a replica or downloads its data.

    `members` is {host: [endpoint, ...]}. During a TLS migration, a member may listen on either of two ports.
    """

    def __init__(self, host, members, settings):
        self.host, self.members, self.settings = host, members, settings
        self.reached: dict[str, str] = {}
        self.is_cluster = settings.get("cluster-enabled") == "yes"
        self.nodes, self.node_id = self._read_cluster_nodes() if self.is_cluster else ({}, "")
        self.myself = self.nodes.get(self.node_id, {})
        self.is_replica = bool(self.myself.get("of") or settings["replicaof"])
        if settings.get("tls-cert-file"):
            # The server presents the same certificate on its replication links.
            Connection.client_certificate = (settings["tls-cert-file"], settings["tls-key-file"])

    def _read_cluster_nodes(self):
        path = os.path.join(data_files.get_path(self.settings), self.settings.get("cluster-config-file", "nodes.conf"))
        try:
            with fs.open(path, encoding="utf-8") as file:
                return cluster_nodes.parse_cluster_nodes(
                    [line for line in file if line.strip() and line[:5] != "vars "]
                )[:2]
        except (FileNotFoundError, ValueError):
            return {}, ""

    def query_other_instances(self) -> tuple[list[Peer], list[str]]:
        """Query the other instances. Return those that responded, and the hosts of possible replicas that did not."""
        hosts = [host for host in self.members if host != self.host]
        with ThreadPoolExecutor(max_workers=16) as pool:
            infos = dict(zip(hosts, pool.map(self._query_instance, hosts)))
        peers = [
            peer for host, info in infos.items() if info and (peer := self._build_peer_state_from_info(host, info))
        ]
        missing = [host for host in hosts if not infos[host]]
        if self.is_cluster:
            replicas = [node["endpoint"] for node in self.nodes.values() if node["of"] == self.node_id]
            missing = [host for host in missing if any(self._has_endpoint(host, endpoint) for endpoint in replicas)]
        return peers, missing

    def _query_instance(self, host):
        for endpoint in self.members[host]:
            timeouts = {"seconds": QUERY_TIMEOUT_SECONDS, "connect_seconds": QUERY_TIMEOUT_SECONDS}
            address, port = endpoint.split()
            client = Client(address, port, password=self.settings.get("requirepass"), **timeouts)
            with contextlib.suppress(*ERRORS), contextlib.closing(client):
                info = client.info()
                if not info["loading"]:
                    info |= parse_pairs(client.execute_command("CONFIG", "GET", "save"))
                    if self.is_cluster:
                        nodes, own, _open = cluster_nodes.parse_cluster_nodes(
                            client.execute_command("CLUSTER", "NODES").splitlines()
                        )
                        info["node"] = {**nodes[own], "id": own}
                self.reached[host] = endpoint
                return info
        return None

    def _build_peer_state_from_info(self, host, info) -> Peer | None:
        data = data_sets.build_from_server_state(data_sets.parse_keys_and_replication_info(info))
        is_primary, is_loading = info["role"] == "master", bool(info["loading"])
        if not is_primary and info.get("save") == "" and not info["aof_enabled"]:
            # A restarted replica without persistence has only the file from its last full synchronization.
            data = data_sets.DataSet() if data.age is None and data.fork_offset < 0 else data
        is_follower = not is_primary and self._has_endpoint(self.host, f"{info['master_host']} {info['master_port']}")
        if not self.is_cluster:
            return Peer(
                host, data, is_primary, is_loading, is_follower, self._has_endpoint(host, self.settings["replicaof"])
            )
        shard = self.myself.get("of") or self.node_id
        endpoints = [node["endpoint"] for name, node in self.nodes.items() if shard in (name, node["of"])]
        if not is_follower and not any(self._has_endpoint(host, endpoint) for endpoint in endpoints):
            return None
        if is_primary and not is_loading:
            # A replica that has just started reports the primary role until its first cluster cron run.
            is_loading = bool(info["node"]["of"])
            is_primary = self.is_replica or bool(info["node"]["slots"])
            # With an equal epoch, the local server could win its slots back.
            is_loading |= is_primary and not self.is_replica and info["node"]["epoch"] == self.myself["epoch"]
        return Peer(host, data, is_primary, is_loading, is_follower, is_upstream=is_primary)

    def _has_endpoint(self, host, endpoint) -> bool:
        return bool(endpoint) and any(
            _resolve_endpoint_aliases(endpoint) & _resolve_endpoint_aliases(own) for own in self.members[host]
        )

    def _connect_to_host(self, host):
        address, port = self.reached[host].split()
        return Connection(address, port, None, self.settings.get("requirepass"), TRANSFER_TIMEOUT_SECONDS)

    def promote_cluster_replica(self, host, without_vote):
        """Make a cluster replica the primary of its shard."""
        with self._connect_to_host(host) as connection:
            connection.call("CLUSTER", "FAILOVER", "TAKEOVER" if without_vote else "FORCE")

    def download_rdb(self, host, file):
        """Download a replica's data into `file` in RDB format.

        A replica whose primary is down refuses SYNC, so it is made a primary during the download and a replica again
        afterwards. If Sentinel promotes it meanwhile, the download fails and the server stays a primary.
        """
        with self._connect_to_host(host) as control, self._connect_to_host(host) as transfer:
            role, *upstream = control.call("ROLE")
            if role != b"slave":
                raise ConnectionError(f"{host} is no longer a replica")
            transfer.call("REPLCONF", "ip-address", data_sets.DOWNLOAD_ADDRESS)
            try:
                control.call("REPLICAOF", "NO", "ONE")
                pinged = time.monotonic()
                for block in transfer.stream_snapshot():
                    file.write(block)
                    if time.monotonic() > pinged + 1:  # Prevent the server's idle timeout.
                        control.call("ROLE")
                        pinged = time.monotonic()
            finally:
                control.call("REPLICAOF", *upstream[:2])


def _resolve_endpoint_aliases(endpoint) -> set[str]:
    """Return all forms of an endpoint: with its host name, and with each IP address that the name resolves to.

    Cluster nodes report only addresses.
    """
    address, port = endpoint.rsplit(" ", 1)
    addresses = {address}
    with contextlib.suppress(OSError):
        addresses |= {str(entry[4][0]) for entry in socket.getaddrinfo(address, None, type=socket.SOCK_STREAM)}
    return {Endpoint(each, int(port)).format_for_comparison() for each in addresses}
