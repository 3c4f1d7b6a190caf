"""Plan the changes that make a Sentinel match the inventory. Does no I/O.

Each step belongs to a phase, and all Sentinels finish a phase before the next one begins. This keeps them connected
while their login changes: all accept both logins, then all use the new one, then all revoke the old one.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping

from ...host import files, logrotate
from ...host.errors import Refused
from ...host.findings import Finding
from ...host.steps import EnableUnit, ReloadSystemd
from .. import acl_steps, certificates, restarts, tls, topology
from ..connection import ADMIN_USER
from ..restarts import RestartReason
from . import conf, logins, steps
from .conf import Monitor, SentinelConfig
from .spec import PHASES, MonitoredDeployment, SentinelSpec
from .state import LocalSentinelState, Members
from .steps import SentinelStep, get_phase

PASSWORD = "requirepass"


def plan_sentinel_changes(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    """Return the ordered steps that make the Sentinel match the inventory, or [] if it already does.

    Raises Refused if a password or setting cannot work with this Sentinel version.
    """
    _validate_passwords(spec)
    _validate_settings(spec, state)
    planned = sorted(_plan_steps(spec, state), key=lambda step: PHASES.index(get_phase(step)))
    if not spec.has_failed_member:
        return planned
    # After a failure, only the monitors of unaffected deployments change. They may need the Sentinel to be started.
    unaffected = _list_monitors_without_failures(spec)
    may_start = bool(unaffected) and not state.is_running
    return [
        step
        for step in planned
        if (
            step.name in unaffected
            if isinstance(step, (steps.AddMonitor, steps.RemoveMonitor, steps.SetMonitor))
            else may_start
        )
    ]


def list_monitors_to_query(spec: SentinelSpec, state: LocalSentinelState) -> list[str]:
    """Return the names of the Sentinel monitors whose current primary must be looked up before applying changes."""
    names, planned = _list_monitors_without_failures(spec), plan_sentinel_changes(spec, state)
    if any(isinstance(step, (steps.Restart, steps.WriteConfig, steps.WriteFile)) for step in planned):
        return sorted(names)
    return sorted({step.name for step in planned if isinstance(step, steps.MonitorStep) and step.name in names})


def _list_monitors_without_failures(spec: SentinelSpec) -> list[str]:
    """Return the names of the Sentinel monitors whose Redis hosts have had no failed task in this playbook run."""
    return [each.name for each in spec.deployments if not any(node.host in spec.failed_hosts for node in each.nodes)]


def _plan_steps(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    wanted = conf.parse_config(conf.adapt_to_version(spec.conf_text, state.effective_version))
    planned: list[SentinelStep] = [*map(acl_steps.GeneratePassword, state.users_without_password)]
    planned += _plan_file_changes(spec, state)
    planned += [*state.start.repairs, *logrotate.plan_timer(state.logrotate_timer)]
    planned += certificates.plan_renewals(spec.certificate, state.certificate_renewal, state.client_certificate_renewal)
    reasons = _find_restart_reasons(spec, state, wanted)
    at_start = [reason.name for reason in reasons]
    changes = _plan_live_changes(spec, state, wanted, at_start)
    if not state.is_running:
        return planned + _plan_start(spec, state, reasons, changes)
    if reasons and not state.blocked:
        planned.append((steps.RestartForTls if "tls-replication" in at_start else steps.Restart)(spec.unit, reasons))
    planned += _plan_config_file_permissions(spec, state) + changes + _plan_enable(spec, state)
    planned += _plan_user_changes(spec, state)
    planned += [steps.RemoveFile(file) for file in spec.files if file.absent and state.files.get(file.path)]
    return planned + _plan_resets(spec, state)


def _plan_enable(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    return [] if state.unit.enabled == "enabled" else [EnableUnit(spec.unit)]


def _plan_start(
    spec: SentinelSpec, state: LocalSentinelState, reasons: list[RestartReason], changes: list[SentinelStep]
) -> list[SentinelStep]:
    start = [steps.Start(spec.unit), *_plan_enable(spec, state)]
    writes_logins = (state.is_new or bool(reasons)) and not logins.must_keep_in_file(spec, state)
    users = _plan_user_changes(spec, logins.predict_state_after_write(spec, state) if writes_logins else state)
    if state.is_new:
        names = [name for name in _list_monitors_without_failures(spec) if _can_add_monitor(name, state)]
        monitors = [_build_monitor(each, state) for each in spec.deployments if each.name in names]
        return [steps.WriteConfig(spec.conf.path, monitors), *start, *users]
    if reasons:
        return [steps.EditConfig(spec.conf.path, reasons), *start, *changes, *users]
    return _plan_config_file_permissions(spec, state) + start + changes + users


# -- Settings with which a Sentinel cannot run


def _validate_passwords(spec: SentinelSpec) -> None:
    for variable, password in [
        *([("redis_sentinel_password", spec.password)] if spec.password else []),
        ("redis_sentinel_admin_password", spec.admin_password),
        *[(f"redis_password of {each.name}", each.auth_pass) for each in spec.deployments],
    ]:
        if not conf.is_password_safe_without_quotes(password):
            raise Refused(
                Finding(
                    "SENTINEL_PASSWORD_INVALID_CHARACTER",
                    f"{variable} is empty or contains whitespace or quotes. Sentinel writes it to sentinel.conf "
                    "unquoted and would fail to restart",
                    "Choose another password.",
                )
            )


def _validate_settings(spec: SentinelSpec, state: LocalSentinelState) -> None:
    version, options = state.effective_version, conf.parse_config(spec.conf_text).options
    if not state.has_acl and "yes" in (options.get("resolve-hostnames"), options.get("announce-hostnames")):
        raise Refused(
            Finding(
                "SENTINEL_HOSTNAMES_UNSUPPORTED",
                f"Sentinel {version} does not support host names",
                "Set redis_address to IP addresses, or install Redis 6.2 or later.",
            )
        )
    if not spec.password and (not state.has_acl or state.is_login_shared):
        raise Refused(
            Finding(
                "SENTINEL_ANONYMOUS_UNSUPPORTED",
                "redis_sentinel_anonymous_discovery requires Redis 6.2 or later on all Sentinels, because Sentinel "
                "6.0 would allow every command without a password",
                "Upgrade the Sentinels, or remove the variable and give the clients redis_sentinel_password.",
            )
        )
    if "".join(state.settings.get("aclfile", [])):
        raise Refused(
            Finding(
                "SENTINEL_ACL_FILE_UNSUPPORTED",
                f"{spec.conf.path} sets aclfile, so a restart would undo the Sentinel's logins",
                "Stop the Sentinel, replace that line with the lines of the ACL file, and start it.",
            )
        )
    if conf.version_logs_passwords(version) and not state.is_new and not conf.get_log_file(spec.conf_text):
        for each in spec.deployments:
            if state.monitors.get(each.name, {}).get("auth-pass") != each.auth_pass and each.name not in state.blocked:
                raise Refused(
                    Finding(
                        "SENTINEL_LOG_FILE_REQUIRED",
                        f"Sentinel {version} logs the redis_password of {each.name} when Cistern configures the "
                        "Sentinel, and the password cannot be masked in the systemd journal",
                        "Set redis_sentinel_log_file to a file path.",
                    )
                )


# -- Files


def _plan_file_changes(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    changed = [file for file in spec.files if files.list_differences(file, state.files.get(file.path))]
    planned: list[SentinelStep] = [
        steps.WriteFile(file, restarts.find_mtime_to_keep(file, state.files.get(file.path)))
        for file in changed
        if not file.absent
    ]
    if state.unit.needs_daemon_reload or any(file.needs_restart or file.needs_daemon_reload for file in changed):
        planned.append(ReloadSystemd())
    return planned


def _plan_config_file_permissions(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    found, file = state.files.get(spec.conf.path), dataclasses.replace(spec.conf, content=None, secret_content=None)
    return [steps.SetPermissions(file)] if found and files.list_differences(file, found) else []


# -- Changes that require a restart


def _find_restart_reasons(spec: SentinelSpec, state: LocalSentinelState, wanted: SentinelConfig) -> list[RestartReason]:
    """Return the configuration changes that take effect only after a restart of the Sentinel."""
    if state.is_new and not state.is_running:
        return []
    is_live_configurable = state.is_running and state.has_acl
    reasons = [] if state.is_written_by_cistern else [RestartReason(f"{spec.conf.path} was not written by Cistern")]
    if conf.has_repeated_members(state.text or ""):
        reasons.append(RestartReason(f"{spec.conf.path} lists a member more than once"))
    reasons += _compare_directives(state, wanted)
    moved = any(reason.name in ("port", "tls-port", "bind") for reason in reasons)
    reasons += [
        RestartReason.for_setting(option, state.options.get(option), value)
        for option, value in wanted.options.items()
        if state.options.get(option) != value
        and (not is_live_configurable or (moved and option.startswith("announce-") and option != "announce-hostnames"))
    ]
    if not is_live_configurable and _must_write_logins(spec, state):
        reasons.append(RestartReason.for_setting(PASSWORD, "", ""))
    for each in spec.deployments:
        monitor = state.monitors.get(each.name, {})
        reasons += [
            RestartReason.for_setting(f"{each.name} {option}", monitor.get(option, ""), path)
            for option, path in spec.hooks.items()
            if monitor.get(option, "") != path
        ]
    return reasons + _find_unit_restart_reasons(spec, state)


def _compare_directives(state: LocalSentinelState, wanted: SentinelConfig) -> list[RestartReason]:
    changed = [
        name
        for name, args in wanted.settings.items()
        if not conf.is_same_setting(name, args, state.settings.get(name), state.version)
    ]
    surplus = [name for name in conf.TLS if name in state.settings and name not in wanted.settings]
    return [
        RestartReason.for_setting(name, " ".join(state.settings.get(name, [])), " ".join(wanted.settings.get(name, [])))
        for name in changed + surplus
    ]


def _must_write_logins(spec: SentinelSpec, state: LocalSentinelState) -> bool:
    """Whether the logins in sentinel.conf must be replaced, for a Sentinel that is stopped or has no ACLs."""
    if not state.has_acl:
        return state.default.passwords != [conf.hash_password(spec.password)]
    return bool(logins.compare(spec, state)) and not logins.must_keep_in_file(spec, state)


def _find_unit_restart_reasons(spec: SentinelSpec, state: LocalSentinelState) -> list[RestartReason]:
    if not state.is_running:
        return []
    reasons = restarts.find_upgrade_reasons(state.version, state.running_version, state.unit)
    if "tls-port" in state.settings and (state.certificate_renewal or state.has_unloaded_certificates):
        reasons.append(RestartReason("Sentinel loads its certificate only at startup"))
    return reasons + restarts.find_unit_file_reasons(spec.files, state.files, state.unit)


# -- Runtime changes


def _can_add_monitor(name: str, state: LocalSentinelState) -> bool:
    return name not in state.blocked and name not in state.unknown_primaries


def _build_monitor(each: MonitoredDeployment, state: LocalSentinelState) -> Monitor:
    address, port = state.primaries[each.name].rsplit(" ", 1)
    return Monitor(each.name, address, port, each.quorum, _get_monitor_settings(each))


def _get_monitor_settings(each: MonitoredDeployment) -> dict[str, str]:
    return {"auth-pass": each.auth_pass, **each.settings}


def _plan_live_changes(
    spec: SentinelSpec, state: LocalSentinelState, wanted: SentinelConfig, at_start: Collection[str]
) -> list[SentinelStep]:
    """Return the steps that reconfigure a running Sentinel: SENTINEL REMOVE, CONFIG SET, MONITOR and SET.

    Options for host names are set before any monitor is added. `at_start` names the settings that await a restart.
    """
    kept = {*state.blocked, *steps.list_unmanaged_monitors(spec, state), *(each.name for each in spec.deployments)}
    planned: list[SentinelStep] = [steps.RemoveMonitor(name) for name in state.monitors if name not in kept]
    options = {
        option: value
        for option, value in wanted.options.items()
        if state.options.get(option) != value and option not in at_start
    }
    if options:
        planned.append(steps.SetOptions({option: state.options.get(option, "") for option in options}, options))
    for each in spec.deployments:
        planned += _plan_monitor(each, state, switches_tls="tls-replication" in at_start)
    return planned


def _plan_monitor(each: MonitoredDeployment, state: LocalSentinelState, switches_tls: bool) -> list[SentinelStep]:
    monitor, can_add = state.monitors.get(each.name), _can_add_monitor(each.name, state)
    if monitor is None:
        return [steps.AddMonitor(each.name, _build_monitor(each, state))] if can_add else []
    has_moved = not switches_tls and conf.get_primary(monitor) in topology.map_other_endpoints(each.nodes)
    if has_moved and can_add:
        return [steps.RemoveMonitor(each.name), steps.AddMonitor(each.name, _build_monitor(each, state))]
    if each.name in state.blocked:
        return []
    return _plan_monitor_settings(each, monitor, tls.MIGRATION_FAILOVER_TIMEOUT[:1] if switches_tls else ())


def _plan_monitor_settings(
    each: MonitoredDeployment, monitor: Mapping[str, str], deferred: Collection[str]
) -> list[SentinelStep]:
    # Options that were removed from the inventory revert to Sentinel's defaults.
    defaults = {option: conf.DEFAULTS[option] for option in ("auth-user", "master-reboot-down-after-period")}
    wanted, found = {**defaults, "quorum": str(each.quorum), **_get_monitor_settings(each)}, {**defaults, **monitor}
    drift = {name: value for name, value in wanted.items() if found.get(name, "") != value and name not in deferred}
    return [steps.SetMonitor(each.name, {name: monitor.get(name, "") for name in drift}, drift)] if drift else []


def find_members_not_in_inventory(name: str, state: LocalSentinelState) -> Members:
    """Return the replicas and peers that this Sentinel lists for a monitor but that are not in the inventory."""
    known, expected = state.get_known(name), state.expected[name]
    return Members(
        [endpoint for endpoint in known.replicas if endpoint not in expected.replicas],
        [endpoint for endpoint in known.sentinels if endpoint not in expected.sentinels],
    )


def _plan_resets(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    """Return the SENTINEL RESET steps that remove the old endpoints of members that have moved or were replaced.

    In the phase `forget`, they remove all members that are not in the inventory, which Sentinel would count forever.
    """
    if spec.phase != "forget":
        return [
            steps.ForgetOldAddresses(name, endpoints)
            for name, endpoints in state.stale_members.items()
            if endpoints and name not in state.blocked
        ]
    found = {each.name: find_members_not_in_inventory(each.name, state) for each in spec.deployments}
    return [
        steps.ForgetMembers(name, sorted(unknown.replicas + unknown.sentinels))
        for name, unknown in found.items()
        if unknown != Members() and name not in state.blocked
    ]


# -- Logins


def _plan_user_changes(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    """Return the steps that change the Sentinel's logins and other ACL users, and save them to sentinel.conf."""
    if not state.has_acl:
        return []
    planned: list[SentinelStep] = [*acl_steps.plan_acl_user_changes(state.wanted_users, state.running_users)]
    planned += _plan_logins(spec, state)
    is_saved = state.are_users_saved or "change" in map(get_phase, planned)
    return planned if is_saved else [steps.FlushConfig(spec.conf.path), *planned]


def _plan_logins(spec: SentinelSpec, state: LocalSentinelState) -> list[SentinelStep]:
    found = logins.compare(spec, state)
    before = {option: state.options.get(option, "") for option in found.outgoing}
    needed: list[tuple[SentinelStep, bool]] = [
        (steps.SetAdmin(), found.lacks_admin),
        (steps.AddPassword(), found.lacks_password),
        (steps.ShareLogin(), found.lacks_shared_login),
        (steps.UseNewLogin(before, found.outgoing), bool(found.outgoing)),
        (steps.RestrictClients(), found.is_unrestricted),
        (steps.RemoveOldPasswords(), found.has_old_password),
        (steps.RemoveOldAdminPasswords(), found.has_old_admin_password),
    ]
    return [step for step, is_needed in needed if is_needed]


def explain_deferral(step: SentinelStep, spec: SentinelSpec, state: LocalSentinelState) -> Finding | None:
    """Return why a step must wait for a later run, because it would disconnect Sentinels or clients, or None."""
    is_rotation = isinstance(step, steps.UseNewLogin)
    affects_clients = isinstance(step, (steps.RestrictClients, steps.RemoveOldPasswords))
    if not (is_rotation or affects_clients or isinstance(step, steps.RemoveOldAdminPasswords)):
        return None
    pending = set() if state.is_check_mode else {*map(get_phase, _plan_logins(spec, state))}
    waiting = ["this Sentinel"] if pending & ({"change"} if is_rotation else {"change", "rotate"}) else []
    if not state.is_login_shared:
        waiting += [peer.name for peer in state.peers if not (peer.accepts if is_rotation else peer.uses)]
    if waiting:
        return Finding(
            "SENTINEL_LOGIN_CHANGE_DEFERRED",
            f"the Sentinel's previous logins stay valid, with their permissions, until the login {ADMIN_USER} is "
            f"up to date on {', '.join(waiting)}",
            "Run cistern.core.redis on all Sentinels",
        )
    is_protected = state.settings.get("protected-mode") == ["yes"] and not state.is_check_mode
    if is_protected and not spec.password and affects_clients:
        return Finding(
            "SENTINEL_LOGIN_CHANGE_DEFERRED",
            "discovery requires a password until the Sentinel restarts without protected-mode",
            "Run cistern.core.redis with -e redis_restart_policy=rolling",
        )
    return None


def select_steps_for_phase(
    planned: list[SentinelStep], spec: SentinelSpec, state: LocalSentinelState
) -> list[SentinelStep]:
    """Return the planned steps that belong to the current phase and need not wait for a later run.

    File removals are left out while a restart is pending, because the running Sentinel may still use the files.
    """
    is_restart_pending = any(isinstance(step, steps.Restart) for step in planned)
    due = [step for step in planned if get_phase(step) == spec.phase and not explain_deferral(step, spec, state)]
    return [step for step in due if not (is_restart_pending and isinstance(step, steps.RemoveFile))]


def revokes_password(step: SentinelStep) -> bool:
    """Whether a step makes the Sentinel stop accepting a password of its clients."""
    if isinstance(step, steps.Restart):
        return any(reason.name == PASSWORD for reason in step.reasons)
    return isinstance(step, steps.RemoveOldPasswords)


def affects_clients(step: SentinelStep) -> bool:
    """Whether a step changes how the Sentinel's clients connect or log in."""
    if isinstance(step, steps.Restart):
        return any(reason.name in (PASSWORD, "port", "tls-port", "bind") for reason in step.reasons)
    return isinstance(step, (steps.AddPassword, steps.RestrictClients, steps.RemoveOldPasswords))
