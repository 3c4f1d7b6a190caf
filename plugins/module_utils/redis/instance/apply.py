"""Run one phase of the module redis_config: observe, plan, guard, apply and verify."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial

from ...host import activity, certificate, files, progress, safety, systemd
from ...host.errors import Failed, FailedWithResult, Refused
from ...host.files import Diff
from ...host.findings import Finding
from ...host.interruption import require_active_run
from ...host.steps import apply_steps, plan_copies, require_convergence
from .. import (
    acl_steps,
    configuration,
    connection,
    connection_checks,
    current_primary,
    incomplete,
    replica_sync,
    topology,
    topology_queries,
)
from ..client import Link
from ..restarts import REQUESTED
from . import checks, health, persistence, restart_progress, retirement, rollback, steps, write_protection
from .conf import adapt_to_host
from .drift import list_operator_warnings
from .observe import FAILOVER_WAIT_SECONDS, read_instance_state
from .plan import plan_instance_changes, select_restart_steps
from .results import ConfigResult
from .setting_risks import warn_of_evictions
from .spec import InstanceSpec
from .state import InstanceState, diff_settings
from .steps import Instance, InstanceStep

# A restarted replica reconnects within seconds. Time in which a synchronization progresses does not count.
IN_SYNC_SECONDS = 120
# For this long after a restarted replica has failed to synchronize, a rerun does not restart it again.
RESUME_SECONDS = 3600
STEP_FAILURES = (Failed, OSError, RuntimeError)
UNAPPLIED_CHANGES = Finding(
    "REDIS_RESTART_WITHOUT_CHANGES",
    "the files on this host differ from the inventory, and a requested restart uses them as they are",
    "Run cistern.core.redis to apply the inventory",
)


@dataclass(frozen=True)
class Plan:
    steps: list[InstanceStep]
    # Whether the operator has confirmed a risk of these steps.
    has_confirmed_risks: bool


def run_phase(
    spec: InstanceSpec, check_mode: bool, begin_changes: Callable[[], None], warn: Callable[[str], None]
) -> ConfigResult:
    """Configure the instance, wait for its replication, or revert its pending changes, depending on `spec.phase`.

    `warn` shows a message even if the module fails later. Raises Refused if nothing has changed yet, and otherwise
    RuntimeError, rollback.StartFailed or FailedWithResult.
    """
    spec = adapt_to_host(spec)
    if spec.source and check_mode and connection.redis is None:
        # The inspection of this new host has reported that it cannot query the external primary.
        spec = replace(spec, source=None)
    if spec.source and spec.phase != "revert":
        from .following import resolve_role  # Few hosts need it.

        spec = resolve_role(spec, FAILOVER_WAIT_SECONDS)
    if spec.phase in ("join", "verify"):
        return _wait_for_replication(spec, check_mode)
    if spec.phase == "revert":
        return _revert_pending_changes(spec, check_mode)
    if spec.phase == "keep":
        return _keep_data_files(spec, check_mode)
    return _converge(spec, check_mode, begin_changes, warn)


def _plan(spec: InstanceSpec, state: InstanceState) -> Plan:
    """Raises LosesData if a risk is unconfirmed."""
    planned = plan_instance_changes(spec, state)
    risks = safety.refuse_unconfirmed_risks(planned, spec, state, spec.confirm)
    # Ending a restore replaces no data, and must not need disk space for a copy.
    return Plan(planned, any(risk.code != "REDIS_RESTORE_UNFINISHED" for risk in risks))


def _select_actions(planned: list[InstanceStep]) -> list[InstanceStep]:
    return [step for step in planned if not isinstance(step, steps.PendingRestart)]


def _list_written_files(planned: list[InstanceStep], spec: InstanceSpec) -> list[files.File]:
    conf = [spec.conf] if any(isinstance(step, steps.WriteConfig) for step in planned) else []
    return conf + [step.file for step in planned if isinstance(step, steps.WriteFile)]


def _converge(
    spec: InstanceSpec, check_mode: bool, begin_changes: Callable[[], None], warn: Callable[[str], None]
) -> ConfigResult:
    link = Link()
    is_protecting = spec.phase == "protect"
    state = write_protection.wait_for_replicas(spec, link) if is_protecting else read_instance_state(spec, link)
    # Check mode reports the value at the end of the run. A restart waits for all replicas anyway.
    awaits_replicas = spec.phase != "restart" and not check_mode and write_protection.is_premature(spec, state)
    if awaits_replicas:
        if is_protecting:
            warn(str(write_protection.describe_postponement(spec, state)))
        spec = write_protection.keep_previous_value(spec, state)
        state = read_instance_state(spec, link)
    plan = _plan(spec, state)
    # In check mode, the change phase has already reported the file without writing it.
    planned = select_restart_steps(plan.steps, spec, not check_mode) if spec.phase == "restart" else plan.steps
    if _is_restart_done(planned, spec, state):
        return _resume_restart(Instance(spec, state, link), check_mode)
    actions, copies = _select_actions(planned), []
    actions[:0] = plan_copies(_list_written_files(actions, spec), state.files)
    if spec.phase == "change":
        for warning in (*warn_of_evictions(spec, state), *retirement.warn_of_reopening(spec, state)):
            warn(str(warning))
    diffs, notes = build_diffs(actions, spec, state), list_operator_warnings(spec, state)
    if spec.force_restart and _list_written_files(plan.steps, spec):
        notes.append(str(UNAPPLIED_CHANGES))
    if actions and persistence.needs_safety_copy(state, plan.has_confirmed_risks):
        copies = _keep_copy_of_data(Instance(spec, state, link), plan, check_mode, warn)
    result = ConfigResult(bool(actions), [*copies, *_summarize_steps(actions)], diffs, notes)
    if actions and not check_mode:
        require_active_run()
        begin_changes()
        _apply(actions, Instance(spec, state, link))
        if any(isinstance(step, steps.Restart) for step in actions) and not spec.force_restart:
            _grant_new_commands(spec, state, link)
        if any(isinstance(step, steps.Start) for step in actions):
            from ..start_guard.state import read_state_file  # Only a start needs it.

            result = replace(result, notes=notes + (read_state_file(spec.unit, "report") or "").splitlines())
        state, planned = _verify_convergence(Instance(spec, state, link), result)
    pending = [step for step in planned if isinstance(step, steps.PendingRestart)]
    result = replace(
        result,
        pending=[*map(str, pending)],
        awaits_replicas=awaits_replicas,
        restart_reasons=[reason for step in pending for reason in step.reasons],
        version=state.running_version or state.version,
        role=state.replication.role if state.replication else None,
        is_synchronized=bool(state.replication and state.replication.is_link_up and not state.replication.is_syncing),
    )
    # A standalone instance has no peers to wait for. Verify it now to save a module call.
    return _verify_standalone(spec, state, result) if link.client and not spec.deployment and not check_mode else result


def _grant_new_commands(spec: InstanceSpec, before: InstanceState, link: Link) -> None:
    """Grant the optional commands that a restart has added. The previous server could not save them to an ACL file."""
    if before.acl_file and before.missing_commands:
        instance = Instance(spec, replace(before, missing_commands=[]), link)
        for user in spec.users:
            if user.optional_commands:
                acl_steps.SetUser(user.name).apply(instance)
        steps.SaveUsers(before.acl_file).apply(instance)


def _is_restart_done(planned: list[InstanceStep], spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether a run has just restarted this replica and then failed, and only the request calls for another restart."""
    if planned != [steps.Restart(spec.unit, [REQUESTED])] or not state.replication or state.replication.is_primary:
        return False
    return restart_progress.has_sync_timeout(spec.unit, since=max(state.unit.started, time.time() - RESUME_SECONDS))


def _resume_restart(instance: Instance, check_mode: bool) -> ConfigResult:
    if not check_mode:
        _wait_after_restart(instance)
        restart_progress.clear_sync_timeout(instance.spec.unit)
    note = Finding(
        "REDIS_RESTART_RESUMED",
        f"{instance.spec.unit} is not restarted again, because the previous run restarted it before it failed",
        "To restart it anyway, rerun after this run has finished.",
    )
    return ConfigResult(notes=[str(note)], version=instance.state.version, role="replica")


def _wait_after_restart(instance: Instance) -> None:
    try:
        _wait_until_replicas_in_sync(instance, IN_SYNC_SECONDS)
    except TimeoutError:
        restart_progress.record_sync_timeout(instance.spec.unit)
        raise


def _summarize_steps(planned: list[InstanceStep]) -> list[str]:
    """Return a line for each step. The Python files of the start guard share one line."""
    program = f"[{steps.WriteFile.code}] install the program of the start guard"
    lines = [
        program if isinstance(step, steps.WriteFile) and step.file.path.endswith(".py") else str(step)
        for step in planned
    ]
    return [line for index, line in enumerate(lines) if line != program or index == lines.index(program)]


def _keep_copy_of_data(instance: Instance, plan: Plan, check_mode: bool, warn: Callable[[str], None]) -> list[str]:
    """Copy the instance's data files before a change that could lose data, and return the messages to report."""
    if check_mode:
        text = f"copy the data files to a directory under {instance.state.current['dir']}"
        return [str(Finding.step("REDIS_COPY_DATA", text))]
    copy = persistence.make_safety_copy(instance.state, instance.link.client, plan.has_confirmed_risks)
    if not copy:
        return []
    warn(str(copy))
    return [str(copy)]


def _apply(planned: list[InstanceStep], instance: Instance) -> None:
    """Apply steps. Before and after a restart, wait until the replicas are in sync."""
    spec, link = instance.spec, instance.link
    if spec.phase == "restart":
        health_gate = partial(_wait_until_replicas_in_sync, instance, seconds=30)
        health_gate()
        instance = replace(instance, health_gate=health_gate)
    if link.client:
        rollback.record_running_config(spec, instance.state, link.client)
    for step in planned:
        try:
            apply_steps([step], instance, STEP_FAILURES)
        except RuntimeError as error:
            failure, is_start = error.__cause__, isinstance(step, (steps.Start, steps.Restart))
            if is_start and isinstance(failure, (rollback.StartFailed, systemd.Timeout)):
                # The description of a restart would put all its reasons before the cause.
                cause = Finding.from_error("HOST_STEP_FAILED", failure).about(f"Failed to start {spec.unit}")
                raise rollback.StartFailed(cause) from error
            raise
        if isinstance(step, steps.SwitchOver):
            # The instance's role has changed.
            state = read_instance_state(spec, link)
            if spec.force_restart and not _has_outdated_config(spec, instance.state):
                state = _undo_config_rewrite(Instance(spec, state, link))
            _apply(select_restart_steps(_plan(spec, state).steps, spec), Instance(spec, state, link))
            return
    found = instance.state.source
    if spec.source and found and (not found.problem or instance.state.followed != spec.source.endpoint):
        wait_for_replica_link(instance)
    if spec.phase == "restart":
        _wait_after_restart(instance)


def _has_outdated_config(spec: InstanceSpec, state: InstanceState) -> bool:
    return state.on_disk is None or bool(diff_settings(state.wanted, state.on_disk, spec.aliases))


def _undo_config_rewrite(instance: Instance) -> InstanceState:
    """Write redis.conf again if a switchover has replaced its postponed settings, and return the resulting state."""
    spec, state = instance.spec, instance.state
    if not _has_outdated_config(spec, state):
        return state
    writes = [step for step in _plan(spec, state).steps if isinstance(step, steps.WriteConfig)]
    apply_steps(writes, instance, STEP_FAILURES)
    return read_instance_state(spec, instance.link)


def _verify_convergence(instance: Instance, result: ConfigResult) -> tuple[InstanceState, list[InstanceStep]]:
    """Observe and plan again after the changes. Raises FailedWithResult if more than a restart remains."""
    tls = certificate.disable_rotation_unless_allowed(instance.spec.certificate, False)
    spec = replace(instance.spec, force_restart=False, certificate=tls)
    state = replace(
        read_instance_state(spec, instance.link),
        was_default_user_just_enabled=spec.default_user and not instance.state.is_default_user_enabled,
    )
    remaining = _plan(spec, state).steps
    try:
        # A forced restart uses redis.conf as it is, so differences may remain.
        actions = [] if instance.spec.force_restart else _select_actions(remaining)
        require_convergence([step for step in actions if not _is_caused_by_synchronization(step)])
    except RuntimeError as error:
        raise FailedWithResult(error, result) from error
    return state, remaining


def _is_caused_by_synchronization(step: InstanceStep) -> bool:
    """For a moment after it has synchronized, a replica still has an RDB file, and the start guard's priority."""
    is_priority = isinstance(step, steps.SetConfig) and step.before == {"replica-priority": "0"}
    return is_priority or isinstance(step, steps.SetAsideDataFiles)


def _verify_standalone(spec: InstanceSpec, state: InstanceState, result: ConfigResult) -> ConfigResult:
    try:
        connection_checks.verify_connections(checks.list_connections_to_test(spec, state, []))
    except Refused as error:
        raise FailedWithResult(error, result) from error
    is_available = not result.pending and not checks.find_availability_problems(spec)
    return replace(result, health=health.check_instance(spec, state), available=is_available)


def build_diffs(planned: list[InstanceStep], spec: InstanceSpec, state: InstanceState) -> list[Diff]:
    """Return the --diff entries for files and runtime settings, with secrets masked.

    For a new instance, only the directives of redis.conf are shown. The steps name the other files.
    """

    def format_settings(settings: dict[str, str]) -> str:
        lines = (f"{name} {configuration.format_setting(name, text)}\n" for name, text in settings.items())
        return configuration.mask_secrets("".join(lines))

    written = {}
    for step in planned:
        if isinstance(step, steps.WriteConfig):
            written[step.path] = spec.conf.with_text(step.build_text(spec, state))
        elif isinstance(step, (steps.WriteFile, steps.RemoveFile)):
            written[step.file.path] = step.file
    if (conf := written.get(spec.conf.path)) and _has_packaged_config(spec, state):
        directives = "".join(f"{line}\n" for line in files.strip_comments(conf.text))
        return [Diff(conf.path, conf.path, "", configuration.mask_secrets(directives))]
    diffs = [files.build_file_diff(new, state.files[path], configuration.mask_secrets) for path, new in written.items()]
    return diffs + [
        Diff("running server", "running server", format_settings(step.before), format_settings(step.after))
        for step in planned
        if isinstance(step, steps.SetConfig)
    ]


def _has_packaged_config(spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether redis.conf is missing, or is the package's unmodified file."""
    text = state.get_text(spec.conf.path)
    if not text or files.HEADER_MARKER in text:
        return not text
    return files.is_unmodified_package_conffile(spec.conf.path, text)


def _wait_for_replication(spec: InstanceSpec, check_mode: bool) -> ConfigResult:
    """Wait until this replica has synchronized. In the phase `verify`, also test the connections to its peers."""
    link = Link()
    state = read_instance_state(spec, link)
    if link.client and not check_mode:
        if not spec.source:  # The external primary may be down.
            wait_for_replica_link(Instance(spec, state, link))
        if spec.phase == "verify":
            connection_checks.verify_connections(checks.list_connections_to_test(spec, state, spec.hosts_in_play))
            state = read_instance_state(spec, link)
    return ConfigResult(health=health.check_instance(spec, state))


def _keep_data_files(spec: InstanceSpec, check_mode: bool) -> ConfigResult:
    """Protect the files of a server that has started without all of its data. The run then stops."""
    link = Link()
    if not persistence.endangers_files(read_instance_state(replace(spec, deployment=None), link)):
        return ConfigResult()
    if not check_mode:
        incomplete.keep_files(link.require_client())
    text = "suspend snapshots and automatic AOF rewrites, because the files may have data that the server lacks"
    return ConfigResult(True, [str(Finding.step("REDIS_KEEP_FILES", text))])


def _revert_pending_changes(spec: InstanceSpec, check_mode: bool) -> ConfigResult:
    """Undo the configuration file changes that await a restart, because another instance failed to start."""
    link = Link()
    # Do not query the other members, because the primary may be down. As for a forced restart, compare the server with
    # the redis.conf on disk instead of the inventory.
    spec = replace(spec, deployment=None, force_restart=True)
    state = read_instance_state(spec, link)
    previous = rollback.build_rollback_files_for_restart(spec, state, link.client) if link.client else {}
    paths = rollback.list_changed_files(previous)
    if paths and not check_mode:
        rollback.revert_config_files(previous, paths)
    reason = "because another Redis instance of the deployment did not start"
    return ConfigResult(
        bool(paths), [str(Finding.step("REDIS_CONFIG_REVERT", f"restore {path}, {reason}")) for path in paths]
    )


@activity.phase("wait until all replicas are in sync")
def _wait_until_replicas_in_sync(instance: Instance, seconds: float) -> None:
    """Wait until the whole deployment is in sync, so that the next instance can be restarted."""
    deployment, passwords = instance.spec.deployment, instance.state.passwords
    if not deployment:
        return
    if deployment.traits.has_slots:
        # Import lazily: other hosts would compile these files for nothing.
        from ..cluster.gate import wait_until_healthy
        from ..cluster.observe import Nodes

        wait_until_healthy(Nodes(deployment.nodes, passwords), deployment.replicas, seconds=seconds)
        return

    def query_members() -> topology.View:
        own = topology_queries.read_node_state(instance.link.client) if instance.link.client else None
        return topology_queries.query_deployment_state(deployment, passwords, instance.spec.sentinel_passwords, own)

    _view, decision = current_primary.wait_for_primary(query_members, deployment)
    replica_sync.wait_until_replicas_in_sync(query_members, deployment, decision.primary, seconds)


@activity.phase("wait for the synchronization with the primary")
def wait_for_replica_link(instance: Instance, seconds: float = 60) -> None:
    """If this instance is a replica, wait until it has synchronized with its primary. Raises TimeoutError.

    `seconds` limits the time without progress. The wait ends if the primary is a follower without a link.
    """
    own = topology.NodeState()
    has_begun = False
    view = instance.state.view
    is_standby = view is not None and any(each.source for each in view.nodes.values())

    def query_primary() -> dict[str, topology.NodeState]:
        primaries = [node for node in instance.nodes if own.upstream in (node.endpoint, node.other)]
        return {node.host: topology_queries.query_instance_state(node, instance.state.passwords) for node in primaries}

    def read_work() -> dict[str, progress.Work | None]:
        # The replica may receive nothing until the primary has saved.
        found = {host: each.work for host, each in query_primary().items()}
        return {**found, instance.spec.host: own.work}

    for _elapsed in progress.follow(read_work, seconds, 0.2, sample_seconds=1):
        own = topology_queries.parse_node_state(instance.client.info())
        if own.is_primary or (own.is_link_up and not own.is_syncing):
            return
        if is_standby and any(each.is_cut_off for each in query_primary().values()):
            return
        has_begun = has_begun or own.is_syncing
    if has_begun:
        problem = f"Synchronization with {own.upstream} has made no progress for {seconds} s"
        raise TimeoutError(Finding("REDIS_SYNC_TIMEOUT", problem, replica_sync.SYNC_REMEDY))
    problem = f"the replica has not connected to its primary {own.upstream} after {seconds} s; see its log"
    raise TimeoutError(Finding("REDIS_REPLICA_LINK_TIMEOUT", problem))
