"""Find the passwords and connections of a server or Sentinel that the guard in host/access.py protects. Read-only."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterable, Mapping, Sequence

from ..host.access import Connection, Revocation
from ..host.endpoint import Endpoint
from . import acl, client_list, login, replies, topology
from .client import Client, RedisError
from .topology import Node

# {enabled user: the hashes of its passwords}
Logins = dict[str, set[str]]


def parse_logins(users: Mapping[str, Sequence[str]]) -> Logins:
    """`users` is {name: rules}."""
    return {name: {word[1:] for word in rules if word[:1] == "#"} for name, rules in users.items() if "on" in rules}


def read_logins(client: Client) -> Logins:
    try:
        return parse_logins({name: rules.split() for name, rules in acl.read_users(client).items()})
    except RedisError as error:
        if replies.classify(error) is not replies.Kind.UNKNOWN_COMMAND:
            raise
        # Sentinel 6.0 has one password.
        return {acl.DEFAULT: {acl.hash_password(client.login[1] or "")}}


def select_working(revoked: Logins, peers: Iterable[Node], passwords: Sequence[str], is_sentinel: bool) -> list[str]:
    """Return the users whose `revoked` passwords still work for the deployment's clients.

    A password no longer works if a primary and at least half of the responding members reject it. This member has
    then missed its change.
    """
    if not any(revoked.values()):
        return []
    found = [each for peer in peers if (each := _query_peer(peer, passwords, is_sentinel))]

    def is_working(name: str, digest: str) -> bool:
        rejecting = [is_primary for logins, is_primary in found if digest not in logins.get(name, ())]
        return not any(rejecting) or 2 * len(rejecting) <= len(found)

    return sorted(name for name, digests in revoked.items() if any(is_working(name, each) for each in digests))


def _query_peer(peer: Node, passwords: Sequence[str], is_sentinel: bool) -> tuple[Logins, bool] | None:
    for address, port, _tls in map(Endpoint.parse, filter(None, (peer.endpoint, peer.other))):
        with contextlib.suppress(*login.ERRORS):
            client = login.connect_remote(address, port, passwords, topology.TIMEOUT, is_sentinel)
            with contextlib.closing(client):
                return read_logins(client), is_sentinel or client.info("replication").is_primary
    return None


def describe_password(name: str, deployments: Iterable[str]) -> Revocation:
    rotation = (
        f"To change it without an outage, run cistern.core.redis_rotate -e cistern_target={','.join(deployments)}."
    )
    return Revocation(name, rotation, is_password=True)


def list_applications(client: Client, peers: Iterable[Node] = ()) -> list[client_list.ClientEntry]:
    """Return the lasting connections, without those of Cistern's services and of this run's inspection of `peers`."""
    addresses = {peer.address for peer in peers}
    return [
        each
        for each in client_list.list_lasting_clients(client)
        if not each.user.startswith(acl.PREFIX)
        if not (each.address in addresses and client_list.may_be_health_check(each) and each.age_seconds < 60)
    ]


def list_connections(client: Client, ports: Collection[int], peers: Iterable[Node] = ()) -> list[Connection]:
    """Return the applications' distinct connections. Redis 6.0 does not report their local address."""
    from ..host.claims import processes  # Few runs change a port.

    applications, found = list_applications(client, peers), processes.map_connections(ports)
    return [*dict.fromkeys(filter(None, (found.get((each.address, each.port)) for each in applications)))]
