"""List the clients of a server, excluding the servers and Sentinels of its deployment. Read-only."""

import collections
import time

from . import commands

# The last command of a client that may be only logging in or checking health, such as a module on another host.
TRANSIENT_COMMANDS = {*commands.MANAGEMENT, *commands.REPLICATION_LINK, "cluster", "hello", "select"}


def list_addresses_by_user(client, port=None):
    """Return {user: sorted client addresses}. With `port`, include only the clients that connected to that port."""
    addresses_by_user, connections = collections.defaultdict(set), list_clients(client)
    selected = connections if port is None else _filter_by_port(connections, int(port))
    for entry in selected:
        addresses_by_user[entry["user"]].add(_parse_endpoint(entry["addr"])[0])
    return {user: sorted(addresses) for user, addresses in addresses_by_user.items()}


def _filter_by_port(connections, port):
    """Return the connections to a local port. Before Redis 6.2, which added `laddr`, this queries the kernel."""
    if all("laddr" in entry for entry in connections):
        return [entry for entry in connections if _parse_endpoint(entry["laddr"])[1] == port]
    # Imported here because only old servers need it.
    from ..host.claims import processes

    peers = processes.list_connected_clients(port)
    return [entry for entry in connections if _parse_endpoint(entry["addr"]) in peers]


def _parse_endpoint(text):
    """Return (address, port) of an endpoint in CLIENT LIST. The port of a Unix socket is 0."""
    address, _colon, port = text.rpartition(":")
    return address.strip("[]"), int(port)


def list_client_addresses_of_user(client, user):
    """Return the sorted addresses of the clients that are logged in as an ACL user, ignoring brief health checks.

    A connection that looks like a health check is included only if it is still open one second later.
    """
    entries = _list_user_clients(client, user)
    transient_ids = {entry["id"] for entry in entries if _may_be_health_check_client(entry)}
    if transient_ids:
        time.sleep(1)
        later = [
            entry
            for entry in _list_user_clients(client, user)
            if entry["id"] in transient_ids or not _may_be_health_check_client(entry)
        ]
        entries = [entry for entry in entries if not _may_be_health_check_client(entry)] + later
    return sorted({_parse_endpoint(entry["addr"])[0] for entry in entries})


def _list_user_clients(client, user):
    return [entry for entry in list_clients(client) if entry["user"] == user]


def _may_be_health_check_client(entry):
    return entry["cmd"].partition("|")[0] in TRANSIENT_COMMANDS


def list_clients(client):
    """Return the entries of CLIENT LIST as dictionaries, without this connection, replication links and Sentinels.

    Clients that have sent no command yet are also excluded: the server lists them as `default` until they log in.
    """
    own_id, entries = str(client.execute_command("CLIENT", "ID")), []
    for line in client.execute_command("CLIENT", "LIST").splitlines():
        entry = dict(word.partition("=")[::2] for word in line.split())
        # The flag S marks a replica and M a primary. Sentinels name their connections.
        is_link = {*"SM"} & {*entry["flags"]} or entry["name"].startswith("sentinel-")
        if not is_link and entry["cmd"] != "NULL" and entry["id"] != own_id:
            entries.append(entry)
    return entries
