"""The health rules of a Patroni group, for runs and the doctor. Does no I/O."""

from __future__ import annotations

from collections.abc import Container, Iterable
from dataclasses import dataclass, field

from ...host.findings import Finding, Severity


@dataclass(frozen=True)
class Group:
    """Patroni's view of a group. Members that are down disappear from it after Patroni's ttl."""

    # Empty if no leader is running.
    leader: str
    members: list[str]
    streaming: list[str]
    # The standbys that Patroni may promote: the synchronous ones or, with asynchronous replication, all streaming ones.
    candidates: list[str]
    is_paused: bool
    # Bytes of WAL, for each standby that is behind.
    lags: dict[str, int] = field(default_factory=dict)
    # The member that has the leader lock, even if its server has crashed or is starting.
    lock_holder: str = ""
    # The running standbys that have every acknowledged commit, even if they have lost their connection to the primary.
    synchronous: list[str] = field(default_factory=list)
    # The standbys that have every acknowledged commit, but whose server is stopped or starting.
    stopped_synchronous: list[str] = field(default_factory=list)
    # {member: its quoted role and state}, if it is being promoted or either value is unknown to Cistern.
    unclear: dict[str, str] = field(default_factory=dict)

    def quote_unclear(self) -> str:
        return "; ".join(f"{name} has the {text}" for name, text in self.unclear.items())


def evaluate_group_health(group: Group, number: int, members: Iterable[str]) -> list[Finding]:
    """Return a warning for each reason why a group has reduced redundancy or cannot fail over.

    A finding about a standby has the value `host`. One about failover has the value `cause`: paused or no_candidate.
    """
    found = [
        Finding(
            "CITUS_STANDBY_NOT_STREAMING",
            f"{name} does not replicate from the primary of group {number}"
            + (f" ({group.unclear[name]})" if name in group.unclear else ""),
            suggest_rebuild(name) if name in group.members and name not in group.unclear else "",
            severity=Severity.WARNING,
            values={"host": name, "group": number},
        )
        for name in members
        if name not in (group.leader, *group.streaming)
    ]
    if group.is_paused:
        found.append(_describe_no_failover(number, "paused", "Patroni is paused; see docs/alerts/PatroniPaused.md"))
    elif not group.candidates:
        reason = group.quote_unclear() or "it has no up-to-date standby"
        found.append(_describe_no_failover(number, "no_candidate", reason))
    return found


def suggest_rebuild(standby: str) -> str:
    return (
        "Run cistern.core.doctor and correct the cause, such as a full disk. The standby then rejoins by itself. Only "
        f"if it still cannot catch up, run cistern.core.citus_rebuild -e cistern_target={standby}"
    )


def find_unknown_members(group: Group, hosts: Container[str]) -> list[Finding]:
    """Return a warning for each running member that is not among the inventory's `hosts`, such as a removed one."""
    return [
        Finding(
            "CITUS_MEMBER_NOT_IN_INVENTORY",
            f"Patroni runs on {name}, which is not in the inventory",
            "Add the host to the inventory, or stop it: see docs/recovery/replace-machine.md",
            severity=Severity.WARNING,
        )
        for name in group.members
        if name not in hosts
    ]


def describe_unavailable_group(number: int, error: str) -> Finding:
    """Return the warning for a group whose state Patroni did not return. Its value `cause` is unavailable."""
    return _describe_no_failover(number, "unavailable", f"Patroni or etcd is down: {error}")


def _describe_no_failover(number: int, cause: str, reason: str) -> Finding:
    return Finding(
        "CITUS_FAILOVER_UNAVAILABLE",
        f"Citus node group {number} cannot fail over, because {reason}",
        severity=Severity.WARNING,
        values={"group": number, "cause": cause},
    )
