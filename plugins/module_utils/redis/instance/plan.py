"""Plan the changes that make a Redis instance match the inventory. Does no I/O."""

from __future__ import annotations

import dataclasses

from ...host import files, kernel, logrotate
from ...host.startup import RepairAccess
from ...host.steps import EnableUnit, ReloadSystemd
from .. import acl, acl_file, acl_steps, certificates, configuration, data_files, restarts, topology
from ..restarts import RestartReason
from . import access, adjustments, replication, retirement, steps
from .persistence import needs_aof_rewrite
from .setting_risks import get_settings_after_change
from .spec import InstanceSpec
from .state import STARTUP_DIRECTIVES, InstanceState, Settings, diff_settings
from .steps import InstanceStep

# Always changed at runtime. After a change in the file and a restart, the server would load an empty AOF.
APPEND_ONLY = "appendonly"


def plan_instance_changes(spec: InstanceSpec, state: InstanceState) -> list[InstanceStep]:
    """Return the ordered steps that make the Redis instance match the inventory, or [] if it already does."""
    retirement.refuse_unconfirmed_reopening(spec, state)
    adjustments.refuse_unreachable_maxclients(spec, state)
    planned = _plan_kernel_settings(spec, state)
    planned += map(acl_steps.GeneratePassword, state.users_without_password)
    planned += _plan_other_files(spec, state)
    planned += [*state.start.repairs, *logrotate.plan_timer(state.logrotate_timer)]
    planned += certificates.plan_renewals(spec.certificate, state.certificate_renewal, state.client_certificate_renewal)
    write = _plan_config_file(spec, state)
    acceptance: list[InstanceStep] = [steps.AcceptLoss(state.loss)] if state.loss else []
    if state.running is None:
        planned += [steps.RepairDataFiles(state.survey)] if state.survey.unusable else []
        planned += _plan_start(spec, state, write) + acceptance + _plan_unused_data_files(state)
    else:
        planned += acceptance + _plan_live_changes(spec, state, state.running, write)
    if spec.source or state.followed:
        from .following import adapt_plan  # Few hosts need it.

        return adapt_plan(spec, state, planned)
    return planned


def _plan_kernel_settings(spec: InstanceSpec, state: InstanceState) -> list[InstanceStep]:
    if state.is_container:
        return []
    return [
        steps.SetKernelParameter(name, state.kernel[name], value)
        for name, value in spec.kernel.items()
        if name in state.kernel and not kernel.is_kernel_setting_sufficient(name, state.kernel[name], value)
    ]


def _plan_other_files(spec: InstanceSpec, state: InstanceState) -> list[InstanceStep]:
    changed = [file for file in spec.files if files.list_differences(file, state.files.get(file.path))]
    planned: list[InstanceStep] = [
        steps.RemoveFile(file)
        if file.absent
        else steps.WriteFile(file, restarts.find_mtime_to_keep(file, state.files.get(file.path)))
        for file in changed
    ]
    if state.unit.needs_daemon_reload or any(file.needs_restart or file.needs_daemon_reload for file in changed):
        planned.append(ReloadSystemd())
    return planned


def _plan_config_file(spec: InstanceSpec, state: InstanceState) -> steps.WriteConfig | None:
    """Return the step that writes redis.conf, if it differs. Files are compared by their parsed settings."""
    without_text = dataclasses.replace(spec.conf, content=None, secret_content=None)
    primary = replication.select_primary_to_replicate(spec, state)
    configured = state.replicaof
    if spec.source:
        primary = spec.source.endpoint
        configured = configuration.get_replicaof(state.get_text(spec.conf.path))
    elif primary is None and (state.on_disk or {}).get("replica-announce-port") == str(topology.FOLLOWER_PORT):
        # A former follower must not return to the external primary at its next start.
        primary = ""
    differs = (
        files.list_differences(without_text, state.files.get(spec.conf.path))
        or state.on_disk is None
        or diff_settings(state.wanted, state.on_disk, spec.aliases)
        or state.has_conflicting_users
        or acl.read_declared_comment(state.get_text(spec.conf.path))
        != acl.format_declared_comment(spec.users, spec.password)
        or _lacks_supervised(spec, state)
        or (primary is not None and primary != configured)
    )
    return steps.WriteConfig(spec.conf.path, primary) if differs else None


def _lacks_supervised(spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether the existing redis.conf would not make the server notify systemd. Parsed settings omit this directive."""
    old, new = (
        configuration.get_directive_value(text, "supervised", "").lower() in ("auto", "systemd")
        for text in (state.get_text(spec.conf.path), spec.conf_text)
    )
    return new and not old


def _plan_enable(spec: InstanceSpec, state: InstanceState) -> list[InstanceStep]:
    return [] if state.unit.enabled == "enabled" else [EnableUnit(spec.unit)]


def _plan_start(spec: InstanceSpec, state: InstanceState, write: steps.WriteConfig | None) -> list[InstanceStep]:
    conf: list[InstanceStep] = [write] if write else []
    start = [steps.Start(spec.unit), *_plan_enable(spec, state)]
    if not state.version:
        return conf + start
    if state.acl_default:
        acl_file.validate_default_user_password(state.acl_file, state.acl_default, spec.password)
    before, after = state.current[APPEND_ONLY], state.wanted[APPEND_ONLY]
    users = access.plan_acl_file_update(state) if state.acl_file else []
    if state.has_data_files and before != after:
        # The data is in the old persistence format. Start with the old value, then switch at runtime.
        write = write or steps.WriteConfig(spec.conf.path)
        return [*users, dataclasses.replace(write, appendonly=before), *start, steps.SwitchAof(after), write]
    return users + conf + start


def _plan_live_changes(
    spec: InstanceSpec, state: InstanceState, running: Settings, write: steps.WriteConfig | None
) -> list[InstanceStep]:
    drift = diff_settings(state.wanted, running, spec.aliases)
    immutable = [*spec.list_immutable_directives(state.running_version or state.version), *state.immutable]
    at_start = _select_settings_for_restart(drift, running, immutable, state)
    live = [name for name in drift if name in running and name not in at_start and not _has_separate_step(name)]
    planned = access.plan_steps_before_tls_change(spec, state, running, drift)
    if live:
        planned.append(steps.SetConfig({name: running[name] for name in live}, {name: drift[name] for name in live}))
    if APPEND_ONLY in drift:
        planned.append(steps.SwitchAof(drift[APPEND_ONLY]))
    elif write and _may_fail_to_replay_aof(spec, state, running):
        # Once the file is written, a crash or reboot would replay the AOF with it.
        planned.append(steps.RewriteAof())
    elif state.survey.problem and state.survey.problem.code == "REDIS_AOF_DAMAGED":
        planned.append(steps.RewriteAof(state.survey.problem.problem))
    planned += access.plan_acl_and_password_changes(spec, state, running, drift)
    primary = replication.select_primary_to_replicate(spec, state)
    if primary and state.replication and state.replication.upstream != primary:
        planned.append(steps.AttachReplica(primary, state.replication.upstream))
    if write:
        planned.append(write)
    outdated = replication.find_primary_listing_old_endpoint(spec, state)
    if outdated and not replication.needs_restart_to_rebind(immutable, state):
        planned.append(steps.ReconnectReplica(outdated))
    planned += _plan_unused_data_files(state)
    after = diff_settings(get_settings_after_change(spec, state), running, spec.aliases)
    restart = _plan_restart(spec, state, running, _select_settings_for_restart(after, running, immutable, state))
    return planned + _plan_enable(spec, state) + restart


def _plan_unused_data_files(state: InstanceState) -> list[InstanceStep]:
    if not state.version or data_files.is_persistent(state.wanted):
        return []
    # A running server may save until the earlier steps have turned persistence off.
    may_have_files = (state.data and state.data.files) or (state.running and data_files.is_persistent(state.running))
    return [steps.SetAsideDataFiles(state.wanted["dir"])] if may_have_files else []


def _may_fail_to_replay_aof(spec: InstanceSpec, state: InstanceState, running: Settings) -> bool:
    """Whether the new redis.conf may be unable to replay the current AOF, for example after a command is renamed.

    Since Redis 7.0, COMMAND LIST shows a renamed command under its original name, so the files are also compared.
    """
    old, new = (
        configuration.select_directives(text, STARTUP_DIRECTIVES)
        for text in (state.get_text(spec.conf.path), spec.conf_text)
    )
    return running[APPEND_ONLY] == "yes" and (old != new or needs_aof_rewrite(running, state.wanted))


def _has_separate_step(name: str) -> bool:
    return name == APPEND_ONLY or name.startswith(acl.KEY)


def _select_settings_for_restart(
    changes: Settings, running: Settings, immutable: list[str], state: InstanceState
) -> Settings:
    """Return the changes that require a restart, including a maxclients above the process's descriptor limit."""
    return {
        name: value
        for name, value in changes.items()
        if name in running
        if name in immutable
        or name in STARTUP_DIRECTIVES
        or (name == "maxclients" and int(value) + adjustments.RESERVED_DESCRIPTORS > state.open_files_limit)
    }


def _plan_restart(spec: InstanceSpec, state: InstanceState, running: Settings, changes: Settings) -> list[InstanceStep]:
    """Return the steps that restart Redis for the settings in `changes` or other reasons, or [] if there are none.

    Outside the phase `restart`, return a step that only reports the pending restart.
    """
    reasons = [
        RestartReason(name) if name in STARTUP_DIRECTIVES else RestartReason.for_setting(name, running[name], value)
        for name, value in changes.items()
        if name not in STARTUP_DIRECTIVES or not _differs_only_by_version(name, spec, state)
    ]
    reasons += restarts.find_upgrade_reasons(state.version, state.running_version, state.unit)
    # A requested restart writes no files.
    applied = [
        file
        for file in spec.files
        if not (spec.force_restart and files.list_differences(file, state.files.get(file.path)))
    ]
    reasons += restarts.find_unit_file_reasons(applied, state.files, state.unit)
    if spec.force_restart:
        reasons.append(restarts.REQUESTED)
    if not reasons:
        return []
    adjustments.refuse_futile_restart(spec, state, reasons)
    if spec.phase != "restart":
        return [steps.PendingRestart(spec.unit, reasons)]
    if spec.deployment and replication.needs_switchover(spec, state):
        return [steps.SwitchOver(spec.deployment), steps.Restart(spec.unit, reasons)]
    is_primary = not state.replication or state.replication.is_primary
    can_resync = not is_primary and not (state.view and any(each.is_cut_off for each in state.view.nodes.values()))
    has_data = bool(state.keys or state.functions)
    save_first = not can_resync and has_data and running["save"] == "" and running[APPEND_ONLY] == "no"
    return [steps.Restart(spec.unit, reasons, save_first)]


def _differs_only_by_version(name: str, spec: InstanceSpec, state: InstanceState) -> bool:
    """Whether an upgrade explains a change in the commands or modules, because redis.conf does not change them."""
    old, new = (
        configuration.select_directives(text, [name]) for text in (state.get_text(spec.conf.path), spec.conf_text)
    )
    return state.version != state.running_version and (old == new or (name == "loadmodule" and spec.packaged_modules))


def select_restart_steps(planned: list[InstanceStep], spec: InstanceSpec, with_file: bool = True) -> list[InstanceStep]:
    """Return the planned steps that belong to the restart of Redis, or [] if no restart is planned.

    A switchover runs CONFIG REWRITE, so redis.conf must be written between the switchover and the restart. The result
    therefore includes that write, unless `with_file` is false or the operator requested the restart. Repairs
    that the start needs are included too.
    """
    interruptions = (steps.SwitchOver, steps.Restart)
    if not any(isinstance(step, interruptions) for step in planned):
        return []
    if not with_file and not spec.force_restart:
        return [step for step in planned if isinstance(step, interruptions)]
    selected = (*interruptions, RepairAccess, *([] if spec.force_restart else [steps.WriteConfig]))
    return [step for step in planned if isinstance(step, selected)]
