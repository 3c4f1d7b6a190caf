"""The health rules of an etcd cluster, for runs and the doctor. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ..host.findings import Finding, Severity
from ..host.quoting import format_extra_variable
from .spec import UNIT, Peer
from .state import Member


def evaluate_health(peers: Sequence[Peer], members: Sequence[Member]) -> list[Finding]:
    """Return the problems of a cluster that lists `members`. A finding about one member has the value `host`."""
    if not members:
        problem = "no etcd member is healthy, so Patroni cannot fail over"
        return [Finding("ETCD_NO_QUORUM", problem, f"See journalctl -u {UNIT} on the members, and docs/citus-etcd.md")]
    healthy = {member.peer_url for member in members if member.is_healthy}
    down = [
        Finding(
            "ETCD_MEMBER_DOWN",
            f"the etcd member {peer.name} is down or has not joined the cluster",
            severity=Severity.WARNING,
            values={"host": peer.name},
        )
        for peer in peers
        if peer.peer_url not in healthy
    ]
    unknown = [
        Finding(
            "ETCD_MEMBER_UNKNOWN",
            f"the etcd member {member.name} is not in the inventory group citus_etcd",
            f"To remove it from the etcd cluster, rerun with {format_extra_variable('cistern_confirm', member.name)}",
            severity=Severity.WARNING,
            values={"host": member.name},
        )
        for member in list_unknown_members(peers, members)
    ]
    return down + unknown


def list_unknown_members(peers: Iterable[Peer], members: Iterable[Member]) -> list[Member]:
    """Return the cluster's members whose name and peer URL are both missing from the inventory."""
    known = {value for peer in peers for value in (peer.name, peer.peer_url)}
    return [member for member in members if known.isdisjoint((member.name, member.peer_url))]
