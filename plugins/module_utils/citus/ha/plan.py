"""Plan an operation on a node with high availability. Does no I/O."""

from __future__ import annotations

from ...host.errors import Refused
from ...host.findings import Finding
from ..patroni.health import Group
from ..patroni.spec import PatroniSpec
from .observe import OperationState
from .spec import OperationSpec
from .steps import (
    Detach,
    FailOver,
    OperationStep,
    Pause,
    PromoteSynchronousStandby,
    RebuildStandby,
    SetDataAside,
    StartStandby,
    Stop,
    SwitchOver,
    TakeOver,
    WaitForCandidate,
    WaitForClone,
)


def plan_operation(spec: OperationSpec, patroni: PatroniSpec, state: OperationState) -> list[OperationStep]:
    """Return the steps of the requested operation, or [] if it has nothing to do. Raises Refused."""
    if spec.operation in ("switchover", "failover"):
        return _plan_replacement(spec, patroni, _require_unpaused_group(spec, patroni, state))
    if spec.operation == "rebuild":
        return _plan_rebuild(spec.node.host, _require_unpaused_group(spec, patroni, state).leader, state)
    if spec.operation == "check":
        _require_known_members(spec.node.host, patroni, state)
        return []
    found = state.patroni
    start: list[OperationStep] = (
        [TakeOver(spec.group_stopped)] if patroni.is_primary else [StartStandby(), WaitForClone(), WaitForCandidate()]
    )
    stop: list[OperationStep] = [Stop()] if found.is_managed or found.has_configuration else []
    plans: dict[str, list[OperationStep]] = {
        "start": [] if found.is_managed else start,
        "pause": [Pause()] if found.is_running and not found.settings.get("pause") else [],
        "detach": [Detach()] if found.is_managed else [],
        "stop": stop,
        "set_aside": [*stop, SetDataAside(spec.node.data_dir)] if state.has_files else stop,
    }
    return plans[spec.operation]


def _require_known_members(host: str, patroni: PatroniSpec, state: OperationState) -> None:
    """Raise Refused if Patroni could not take over again after the inventory's members have stopped."""
    if state.registered is None:
        problem = f"Patroni is not configured on {host}"
        raise Refused(Finding("CITUS_PATRONI_NOT_RUNNING", problem, "Run cistern.core.citus"))
    if others := ", ".join(each.member for each in state.registered if each.member not in patroni.hosts):
        raise Refused(
            Finding(
                "CITUS_PATRONI_SCOPE_IN_USE",
                f"Patroni runs in the scope {patroni.scope} on {others}, which the inventory omits",
                "List these hosts with citus_node_state: absent, run cistern.core.citus, and then delete them from the "
                f"inventory. If they cannot be drained, run `systemctl disable --now {patroni.unit}` on them and wait "
                f"{patroni.settings.ttl} s",
            )
        )


def _require_unpaused_group(spec: OperationSpec, patroni: PatroniSpec, state: OperationState) -> Group:
    if not state.group:
        problem = f"Patroni is not running on {spec.node.host}"
        raise Refused(Finding("CITUS_PATRONI_NOT_RUNNING", problem, "Run cistern.core.citus"))
    if state.group.is_paused:
        raise Refused(patroni.describe_pause(spec.node.host))
    return state.group


def _plan_replacement(spec: OperationSpec, patroni: PatroniSpec, group: Group) -> list[OperationStep]:
    """The leader lock decides which member is the primary, because a failing primary is not listed as running."""
    if group.lock_holder and group.lock_holder != spec.replaced:
        return []
    # Without a primary that can hand over to a standby, each plan below may propose to give up commits.
    if group.unclear and not (group.leader and group.synchronous):
        problem = f"Patroni reports a promotion in progress, or a value unknown to Cistern: {group.quote_unclear()}"
        remedy = f"Wait and rerun. If that persists, see `journalctl --unit {patroni.unit}` there"
        raise Refused(Finding("CITUS_PATRONI_STATE_UNCLEAR", problem, remedy))
    if not group.lock_holder:
        return _plan_failover(spec, patroni, group)
    if spec.operation == "failover" or not group.leader:
        return _plan_switchover_from_failing_primary(spec, patroni, group)
    return _plan_switchover(spec, patroni, group)


def _plan_switchover(spec: OperationSpec, patroni: PatroniSpec, group: Group) -> list[OperationStep]:
    host, candidate = spec.replaced, spec.candidate
    if patroni.is_moving_shards:
        raise Refused(
            Finding(
                "CITUS_SHARD_MOVE_RUNNING",
                "A switchover would abort the running shard move",
                "Wait for the move to finish, or cancel it with cistern.core.citus_rebalance -e "
                "citus_rebalance_stop=true",
            )
        )
    if not group.candidates or (candidate and candidate not in group.candidates):
        raise Refused(
            Finding(
                "CITUS_SWITCHOVER_NO_CANDIDATE",
                f"{host} has no up-to-date standby{f' named {candidate}' if candidate else ''}. Standbys that can be "
                f"promoted now: {', '.join(group.candidates) or 'none'}",
                "Run cistern.core.doctor to check the standbys",
            )
        )
    return [SwitchOver(host, candidate, group.candidates)]


def _plan_switchover_from_failing_primary(
    spec: OperationSpec, patroni: PatroniSpec, group: Group
) -> list[OperationStep]:
    """The primary may be unable to send its last WAL, so a standby that merely streams is not enough."""
    host, candidate = spec.replaced, spec.candidate
    if not group.synchronous:
        raise Refused(
            Finding(
                "CITUS_PRIMARY_STILL_RUNNING",
                f"{host} is failing or cannot be inspected, but is still the primary. It has no running synchronous "
                "standby, so it may have the only copy of some commits",
                f"Repair {host}, for example by freeing disk space, or start its synchronous standby. To give up those "
                f"commits instead, run `systemctl stop {patroni.unit}` there or power it off, and rerun with "
                f"-e cistern_confirm={host}",
            )
        )
    _require_synchronous_candidate(spec, group.synchronous)
    return [SwitchOver(host, candidate, group.synchronous, awaits_return=False)]


def _require_synchronous_candidate(spec: OperationSpec, synchronous: list[str]) -> None:
    if spec.candidate and spec.candidate not in synchronous:
        problem = f"{spec.candidate} is not a running synchronous standby of {spec.replaced}, so it may lack commits"
        remedy = f"Rerun with -e citus_switchover_to={synchronous[0]}"
        raise Refused(Finding("CITUS_SWITCHOVER_NO_CANDIDATE", problem, remedy))


def _plan_failover(spec: OperationSpec, patroni: PatroniSpec, group: Group) -> list[OperationStep]:
    """The group has no leader. A setting such as maximum_lag_on_failover can hold back even a synchronous standby."""
    host, lost = spec.node.host, spec.replaced
    if spec.operation != "failover":
        problem = f"The group of {lost} has no primary, and Patroni promotes none of its standbys"
        remedy = "Start the failed primary, or rerun with that host as cistern_target"
        raise Refused(Finding("CITUS_SWITCHOVER_NO_CANDIDATE", problem, remedy))
    if synchronous := [name for name in group.synchronous if name != lost]:
        _require_synchronous_candidate(spec, synchronous)
        return [PromoteSynchronousStandby(spec.candidate or synchronous[0], lost)]
    if stopped := next((name for name in group.stopped_synchronous if name != lost), ""):
        raise Refused(
            Finding(
                "CITUS_SWITCHOVER_NO_CANDIDATE",
                f"{stopped} is the synchronous standby of {lost} and has every commit, but its PostgreSQL server is "
                "stopped or still starting",
                f"Wait, or correct the cause that `journalctl --unit {patroni.unit}` shows there. Patroni then "
                f"promotes it. If it cannot start, run `systemctl stop {patroni.unit}` there, wait "
                f"{patroni.settings.ttl} s and rerun",
            )
        )
    standbys = [name for name in group.members if name != lost]
    if spec.candidate != host and (spec.candidate or len(standbys) > 1):
        raise Refused(
            Finding(
                "VAR_MISSING",
                f"must name the standby that replaces {lost}: {' or '.join(standbys)}",
                "Choose the one with the most WAL, according to `SELECT pg_last_wal_receive_lsn()`",
                "citus_switchover_to",
            )
        )
    return [FailOver(host, lost)]


def _plan_rebuild(host: str, leader: str, state: OperationState) -> list[OperationStep]:
    if leader in ("", host):
        problem = "is the primary" if leader else "may have the newest data, because its group has no primary"
        remedy = "Only a standby can be rebuilt, and only while its group has a primary"
        raise Refused(Finding("CITUS_REBUILD_UNSAFE", f"{host} {problem}", remedy))
    if state.is_link:
        raise Refused(
            Finding(
                "CITUS_REBUILD_UNSAFE",
                f"citus_data_dir is a symbolic link on {host}, and Patroni would delete the link instead of the data",
                "Set citus_data_dir to the link's target",
            )
        )
    return [RebuildStandby(leader)]
