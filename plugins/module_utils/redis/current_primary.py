"""Determine which instance of a deployment is the primary, and wait for a pending failover."""

from __future__ import annotations

import enum
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ..host import wait
from ..host.findings import Finding
from . import replies
from .topology import Deployment, NodeState, SentinelState, View


class Reason(enum.Enum):
    """The evidence for a Decision."""

    NAMED_BY_SENTINELS = "the Sentinels report it as the primary"
    HAS_REPLICAS = "it has replicas"
    PROMOTED = "it was promoted"
    AWAITED_BY_REPLICAS = "the replicas are waiting for an unreachable primary"
    ONLY_ONE_WITH_KEYS = "it is the only instance with keys"
    NEW_DEPLOYMENT = "no primary exists yet"


@dataclass(frozen=True)
class Decision:
    """The result of determining which instance is a deployment's primary."""

    # An endpoint, or None if the primary is unknown.
    primary: str | None
    # False while the primary is about to change.
    settled: bool
    # A Finding if a problem prevents a decision.
    reason: Reason | Finding
    # The endpoint that the Sentinels report, whether settled or not.
    named: str | None = None
    # Whether that primary is down while no replica could replace it, so that only its start settles the question.
    awaits_start: bool = False

    @property
    def finding(self) -> Finding:
        """The explanation for an unknown or unsettled primary."""
        if isinstance(self.reason, Finding):
            return self.reason
        return Finding("REDIS_PRIMARY_UNKNOWN", self.reason.value).as_warning()


def determine_primary(deployment: Deployment, seen: View) -> Decision:
    """Determine which instance is the primary: from the Sentinels' reports, or else from the instances' roles.

    Only a new deployment uses the inventory's initial primary.
    """
    if monitoring := [state for state in seen.sentinels.values() if state.primary]:
        return _determine_primary_from_sentinels(deployment, seen, monitoring)
    return _determine_primary_from_instances(deployment, seen)


def has_only_barred_replicas(states: Iterable[NodeState]) -> bool:
    """Whether there are replicas, and all have the priority 0. Before the first link, that is the start guard's."""
    replicas = [each for each in states if each.is_replica]
    return bool(replicas) and all(not each.priority and each.age is not None for each in replicas)


def _determine_primary_from_sentinels(deployment: Deployment, seen: View, monitoring: list[SentinelState]) -> Decision:
    name, hosts = deployment.name, deployment.hosts
    primaries = sorted({state.primary for state in monitoring if state.primary})
    reported = ", ".join(hosts.get(each, each) for each in primaries)
    if any("failover_in_progress" in state.flags for state in monitoring):
        problem = f"a failover of {name} is in progress"
        return Decision(None, False, Finding("SENTINEL_FAILOVER_IN_PROGRESS", problem).as_warning())
    if len(primaries) > 1:
        problem = f"the Sentinels of {name} do not agree on the primary: {reported}"
        return Decision(None, False, Finding("SENTINEL_PRIMARY_DISAGREEMENT", problem).as_warning())
    primary = primaries[0]
    if primary not in seen.nodes:
        problem = f"the Sentinels of {name} report the primary {primary}, which is not in the inventory"
        return Decision(None, True, Finding("SENTINEL_PRIMARY_NOT_IN_INVENTORY", problem).as_warning())
    state = seen.nodes[primary]
    if state.is_reachable and not state.is_primary:
        problem = f"the Sentinels of {name} report {reported} as the primary, but it is still a replica"
        return Decision(None, False, Finding("SENTINEL_PROMOTION_PENDING", problem).as_warning())
    if state.is_refusing and not any("s_down" in each.flags for each in monitoring):
        refusal = Finding(
            "REDIS_PRIMARY_REFUSING",
            f"the primary {reported} of {name} refuses new connections ({state.error}). The Sentinels still reach it, "
            "so they do not fail over",
            replies.suggest_remedy(state.reply),
        )
        return Decision(None, False, refusal.as_warning(), primary)
    if not state.is_reachable and has_only_barred_replicas(seen.nodes.values()):
        barred = Finding(
            "REDIS_NO_PROMOTABLE_REPLICA",
            f"the primary {reported} of {name} is unreachable ({state.error}), and no replica can be promoted, because "
            "each has replica-priority 0",
            "Repair the primary, or run CONFIG SET replica-priority 100 on a replica",
        )
        return Decision(None, False, barred.as_warning(), primary)
    if not state.is_reachable:
        # This also applies before the Sentinels have noticed the failure.
        awaits_start = not any(each.is_replica and (each.priority or each.is_loading) for each in seen.nodes.values())
        outlook = "no replica can take over yet" if awaits_start else "a failover is expected"
        problem = f"the primary {reported} of {name} is unreachable ({state.error}), and {outlook}"
        return Decision(None, False, Finding("SENTINEL_FAILOVER_PENDING", problem).as_warning(), primary, awaits_start)
    return Decision(primary, True, Reason.NAMED_BY_SENTINELS, primary)


def _determine_primary_from_instances(deployment: Deployment, seen: View) -> Decision:
    nodes = {endpoint: state for endpoint, state in seen.nodes.items() if state.is_reachable}
    if any(state.is_recovery_source for state in nodes.values()):
        problem = f"the primary of {deployment.name} is recovering its data from a replica before it starts"
        return Decision(None, False, Finding("REDIS_RECOVERY_IN_PROGRESS", problem).as_warning())
    upstreams = {state.upstream for state in nodes.values() if state.is_replica}
    primaries = [endpoint for endpoint, state in nodes.items() if state.is_primary]
    followed = [endpoint for endpoint in primaries if endpoint in upstreams or nodes[endpoint].replicas]
    followed = followed or [endpoint for endpoint in primaries if nodes[endpoint].source]
    if len(followed) > 1:
        hosts = [deployment.hosts[endpoint] for endpoint in sorted(followed)]
        split_brain = Finding(
            "REDIS_MULTIPLE_PRIMARIES",
            f"{deployment.name} has more than one primary, each with its own replicas: {' and '.join(hosts)}",
            "Make one primary a replica of the other",
            values={"hosts": hosts},
        )
        return Decision(None, False, split_brain)
    if followed:
        return Decision(followed[0], True, Reason.HAS_REPLICAS)
    if upstreams:
        # The replicas' primary is unreachable. A primary that shares their replication ID was promoted in its place.
        waiting = {state.replication_id for state in nodes.values() if state.is_replica}
        promoted = [each for each in primaries if waiting & {nodes[each].replication_id, nodes[each].previous_id}]
        if len(promoted) == 1:
            return Decision(promoted[0], True, Reason.PROMOTED)
        known = upstreams & set(seen.nodes)
        return Decision(known.pop() if len(known) == 1 else None, True, Reason.AWAITED_BY_REPLICAS)
    with_keys = [endpoint for endpoint in primaries if nodes[endpoint].keys or nodes[endpoint].is_loading]
    if len(with_keys) == 1:
        return Decision(with_keys[0], True, Reason.ONLY_ONE_WITH_KEYS)
    return Decision(deployment.initial, True, Reason.NEW_DEPLOYMENT)


def wait_for_primary(
    observe_view: Callable[[], View], deployment: Deployment, seconds: float = 30, waits_for_start: bool = True
) -> tuple[View, Decision]:
    """Poll `observe_view()` for up to `seconds` until no failover is pending. Return the last state and Decision."""

    def is_done(view: View) -> bool:
        decision = determine_primary(deployment, view)
        return decision.settled or (decision.awaits_start and not waits_for_start)

    seen = wait.until(observe_view, seconds, 0.5, is_done)
    return seen, determine_primary(deployment, seen)
