"""List and disconnect a Redis server's clients, excluding the servers and Sentinels of its deployment."""

from __future__ import annotations

import collections
import time
from dataclasses import dataclass

from ..host.endpoint import Endpoint
from . import modes
from .client import Client

# The last command of a client that may be only logging in or checking health, such as a module on another host.
TRANSIENT_COMMANDS = {*modes.MANAGEMENT_COMMANDS, *modes.REPLICATION_LINK_COMMANDS, "cluster", "hello", "select"}


@dataclass(frozen=True)
class ClientEntry:
    """A line of CLIENT LIST."""

    id: str
    user: str
    # The last command, such as "get" or "config|get".
    command: str
    address: str
    port: int
    # None before Redis 6.2.
    local_port: int | None
    name: str
    flags: str
    age_seconds: int


def list_addresses_by_user(client: Client, port: int | None = None) -> dict[str, list[str]]:
    """Return {user: sorted client addresses}. With `port`, include only the clients that connected to that port."""
    addresses_by_user, connections = collections.defaultdict(set), list_clients(client)
    selected = connections if port is None else _filter_by_port(connections, int(port))
    for entry in selected:
        addresses_by_user[entry.user].add(entry.address)
    return {user: sorted(addresses) for user, addresses in addresses_by_user.items()}


def _filter_by_port(connections: list[ClientEntry], port: int) -> list[ClientEntry]:
    """Return the connections to a local port. Before Redis 6.2, which added `laddr`, this queries the kernel."""
    if all(entry.local_port is not None for entry in connections):
        return [entry for entry in connections if entry.local_port == port]
    # Imported here because only old servers need it.
    from ..host.claims import processes

    peers = processes.list_connected_clients(port)
    return [entry for entry in connections if (entry.address, entry.port) in peers]


def list_client_addresses_of_user(client: Client, user: str) -> list[str]:
    """Return the sorted addresses of the clients that are logged in as an ACL user, ignoring brief health checks."""
    return sorted({entry.address for entry in list_lasting_clients(client, user)})


def disconnect_user(client: Client, user: str) -> None:
    """Close the connections that list_client_addresses_of_user() reports.

    Replicas and Sentinels stay connected: they may not have their new login yet, and Sentinels would fail over.
    """
    for entry in list_lasting_clients(client, user):
        client.execute_command("CLIENT", "KILL", "ID", entry.id)


def list_lasting_clients(client: Client, user: str | None = None) -> list[ClientEntry]:
    """Return the clients of one user or of all. One that looks like a health check must stay for another second."""
    entries = _list_user_clients(client, user)
    transient_ids = {entry.id for entry in entries if may_be_health_check(entry)}
    if transient_ids:
        time.sleep(1)
        later = [
            entry
            for entry in _list_user_clients(client, user)
            if entry.id in transient_ids or not may_be_health_check(entry)
        ]
        entries = [entry for entry in entries if not may_be_health_check(entry)] + later
    return entries


def _list_user_clients(client: Client, user: str | None) -> list[ClientEntry]:
    return [entry for entry in list_clients(client) if user in (None, entry.user)]


def may_be_health_check(entry: ClientEntry) -> bool:
    return entry.command.partition("|")[0] in TRANSIENT_COMMANDS


def list_clients(client: Client) -> list[ClientEntry]:
    """Return the entries of CLIENT LIST, without this connection, replication links and Sentinels.

    Clients that have sent no command yet are also excluded: the server lists them as `default` until they log in.
    """
    own_id, entries = str(client.execute_command("CLIENT", "ID")), []
    for line in client.execute_command("CLIENT", "LIST").splitlines():
        entry = dict(word.partition("=")[::2] for word in line.split())
        # The flag S marks a replica and M a primary. Sentinels name their connections.
        is_link = {*"SM"} & {*entry["flags"]} or entry["name"].startswith("sentinel-")
        if not is_link and entry["cmd"] != "NULL" and entry["id"] != own_id:
            local_port = Endpoint.parse(entry["laddr"]).port if "laddr" in entry else None
            entries.append(
                ClientEntry(
                    entry["id"],
                    entry["user"],
                    entry["cmd"],
                    *Endpoint.parse(entry["addr"])[:2],  # The port of a Unix socket is 0.
                    local_port,
                    entry["name"],
                    entry["flags"],
                    int(entry["age"]),
                )
            )
    return entries
