"""The health rules of an etcd cluster, for runs and the doctor. Does no I/O."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Iterator, Sequence

from ..host.findings import Finding, Severity
from ..host.quoting import format_extra_variable
from .spec import DATA_DIR, TLS_DIR, UNIT, Peer
from .state import Member


def evaluate_health(peers: Sequence[Peer], members: Sequence[Member]) -> list[Finding]:
    """Return the problems of a cluster that lists `members`. A finding about one member has the value `host`."""
    if not members:
        problem = "no etcd member is healthy, so Patroni cannot fail over"
        return [Finding("ETCD_NO_QUORUM", problem, f"See journalctl -u {UNIT} on the members, and docs/citus/etcd.md")]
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
    return [
        *_describe_alarms([peer.client_url for peer in peers if peer.peer_url in healthy], members),
        *down,
        *unknown,
    ]


def _describe_alarms(urls: Iterable[str], members: Sequence[Member]) -> Iterator[Finding]:
    """Yield a finding for each type of alarm. `urls` are those of the healthy members in the inventory."""
    environment = (
        f"export ETCDCTL_ENDPOINTS={shlex.quote(','.join(urls))} ETCDCTL_CACERT={TLS_DIR}/ca.crt "
        f"ETCDCTL_CERT={TLS_DIR}/member.crt ETCDCTL_KEY={TLS_DIR}/member.key ETCDCTL_COMMAND_TIMEOUT=5m"
    )
    run = "install the package etcd-client on a member and run there as root"
    for alarm in sorted({alarm for member in members for alarm in member.alarms}):
        names = ", ".join(member.name for member in members if alarm in member.alarms)
        effect = "so it rejects writes and Patroni cannot fail over"
        if alarm == "NOSPACE":
            # Compaction fails harmlessly if the history is already gone.
            yield Finding(
                "ETCD_NO_SPACE",
                f"etcd's database has reached its size limit on {names} (alarm NOSPACE), {effect}",
                f"To discard its history and clear the alarm, {run}: ({environment}; etcdctl compact --physical "
                "$(etcdctl endpoint status -w fields | grep -m1 Revision | tr -dc 0-9); etcdctl defrag && "
                "etcdctl alarm disarm)",
            )
        else:
            yield Finding(
                "ETCD_ALARM",
                f"etcd has raised the alarm {alarm} for {names}, {effect}",
                f"See journalctl -u {UNIT} there. If the member's data is corrupt, stop that unit and delete "
                f"{DATA_DIR} there first, and rerun the playbook last. To clear the alarm, {run}: ({environment}; "
                "etcdctl alarm disarm)",
            )


def list_unknown_members(peers: Iterable[Peer], members: Iterable[Member]) -> list[Member]:
    """Return the cluster's members whose name and peer URL are both missing from the inventory."""
    known = {value for peer in peers for value in (peer.name, peer.peer_url)}
    return [member for member in members if known.isdisjoint((member.name, member.peer_url))]
