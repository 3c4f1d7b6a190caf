"""Plan the steps that make a node's PostgreSQL server match the inventory. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...host import files, haproxy, logrotate
from ...host.errors import Refused
from ...host.findings import Finding, Severity
from ...host.safety import list_unconfirmed
from ..patroni.spec import PROXY_COMMENT, PatroniSpec
from ..session import STORED_SETTINGS
from . import identity
from .settings import PATRONI_PARAMETERS, format_value
from .spec import DesiredServer, ServerSpec
from .state import PatroniState, ServerState, is_cloned_by_patroni, predict_limits_after_restart
from .steps import (
    CreateCluster,
    CreateStandby,
    InstallCertificate,
    PendingRestart,
    Reload,
    RemoveFile,
    Restart,
    ServerStep,
    Start,
    StartPatroni,
    StartSocket,
    StorePatroniSettings,
    WriteFile,
    WritePatroniConfig,
    WriteSettings,
    find_unlogged_risks,
)

# {pg_settings.source: (origin, remedy)} for values that do not come from a configuration file.
NON_FILE_SOURCES = {
    "command line": ("the server's command line", "remove it from pg_ctl.conf"),
    "database": ("a setting of database postgres", "ALTER DATABASE postgres RESET {name}"),
    "user": ("a setting of role postgres", "ALTER ROLE postgres RESET {name}"),
    "global": ("a setting for all roles", "ALTER ROLE ALL RESET {name}"),
}
# Patroni repeats these settings in postgresql.conf or on the command line, with the inventory's values.
SET_BY_PATRONI = (*PATRONI_PARAMETERS, "listen_addresses", "port", "wal_level", "citus.local_hostname")


def plan_server_changes(spec: DesiredServer, state: ServerState) -> list[ServerStep]:
    """Return the ordered steps that make the PostgreSQL server match the inventory. Raises Refused."""
    if problem := next(_find_unsupported_changes(spec, state), None):
        raise Refused(problem)
    is_cloned = is_cloned_by_patroni(spec, state)
    steps: list[ServerStep] = [*state.start.repairs, *logrotate.plan_timer(state.logrotate_timer)]
    if is_cloned:
        steps += [] if state.configured_data else [CreateStandby(spec.name)]
    elif not state.exists:
        steps.append(CreateCluster(spec.name, spec.data_dir))
    if state.tls.renewal:
        # Install the certificate first, because the server opens it when it reads the settings.
        steps.append(InstallCertificate(state.tls.renewal))
    for file in spec.files:
        changes = plan_file_changes([file], state)
        is_patroni_config = spec.patroni and file.path == spec.patroni.config
        steps += [WritePatroniConfig(file)] if changes and is_patroni_config else changes
    if files.list_differences(spec.conf, state.files.get(spec.conf.path)):
        steps.append(WriteSettings(spec.conf))
    if state.running is None and not is_cloned:
        return [*steps, Start(spec.name)]
    if state.running and (steps or state.needs_reload):
        steps.append(Reload(spec.name))
    reasons = find_restart_reasons(spec, state)
    if spec.patroni and state.patroni.is_managed:
        steps += _plan_patroni_steps(spec.name, spec.patroni, state.patroni)
    elif spec.patroni and not any(reason.startswith("shared_preload_libraries") for reason in reasons):
        # The citus_patroni module starts a new standby, and restarts a primary when it hands it over to Patroni.
        # That is too late for a new library, because the role creates the extensions first.
        return steps
    if reasons:
        steps.append((Restart if spec.phase == "restart" else PendingRestart)(spec.name, reasons))
    return steps


def plan_file_changes(wanted: Sequence[files.File], state: ServerState) -> list[ServerStep]:
    differing = [file for file in wanted if files.list_differences(file, state.files.get(file.path))]
    return [RemoveFile(file) if file.absent else WriteFile(file) for file in differing]


def select_restart_steps(steps: list[ServerStep], check_mode: bool, has_patroni: bool = False) -> list[ServerStep]:
    """Return the planned steps to run in the phase restart, or [] if no restart is planned.

    A restart makes a reload unnecessary. With Patroni it is kept, because Patroni itself is not restarted and must
    reread its configuration. In check mode, the phase change has reported all steps but the restart.
    """
    restarts: list[ServerStep] = [step for step in steps if isinstance(step, Restart)]
    if check_mode or not restarts:
        return restarts
    return [step for step in steps if has_patroni or not isinstance(step, Reload)]


def _find_unsupported_changes(spec: ServerSpec, state: ServerState) -> Iterator[Finding]:
    yield from _find_changed_names(spec, state)
    if state.patroni.is_managed:
        yield from _find_unsupported_patroni_changes(spec, state)
    elif state.running and state.running.is_standby:
        yield Finding(
            "CITUS_SERVER_IS_STANDBY",
            f"{spec.cluster} on {spec.host} is a standby that Patroni does not manage; promote it, or remove the host "
            "from the inventory",
            "If citus_ha is true, stop the standby and rerun, so that Patroni can take it over",
        )
    elif state.running and spec.patroni:
        # Patroni restarts the server when it takes over.
        yield from (risk.finding for risk in state.start.list_risks(spec.host))
    if state.data_outside:
        yield Finding(
            "CITUS_DATA_OUTSIDE_SANDBOX",
            f"{spec.host} has tablespaces or WAL in {state.data_outside}, which PostgreSQL could not write in its "
            "systemd sandbox",
            "If you put them there, add these paths to citus_writable_paths",
        )
    yield from _find_locale_problems(spec, state)
    configured = state.configured_data
    if state.exists and configured and configured.path != state.data.path:
        yield Finding(
            "CITUS_DATA_DIR_CHANGED",
            f"citus_data_dir is {spec.data_dir}, but {spec.host} uses {configured.path}, and Cistern does not "
            "move data",
            "Set citus_data_dir back to the previous value, or stop the server, move the directory and run: "
            f"pg_conftool {spec.version} {spec.cluster} set data_directory {spec.data_dir}",
        )


def _find_changed_names(spec: ServerSpec, state: ServerState) -> Iterator[Finding]:
    """pg_hba.conf has the names even while the server is stopped. A restore writes the inventory's names to it."""
    wanted = {"citus_database": spec.database.name, "citus_user": spec.database.roles[0]}
    is_applied = state.database.has_citus and state.database.owner == wanted["citus_user"]
    if is_applied or not (state.exists and state.data.has_databases):
        return
    for name, current in identity.parse_application(_read_text(state, f"{spec.config_dir}/pg_hba.conf")).items():
        if current != wanted[name]:
            yield Finding(
                "CITUS_NAME_CHANGED",
                f"{name} is {wanted[name]}, but {spec.host} was created with {current}. The application would lose "
                "access to its tables",
                f"Set {name}: {current}. For another login, use citus_users. To change the name, load a dump into a "
                "new cluster; see docs/citus/load-dump.md",
            )


def _read_text(state: ServerState, path: str) -> str:
    found = state.files.get(path)
    return (found and found.text) or ""


def _find_locale_problems(spec: ServerSpec, state: ServerState) -> Iterator[Finding]:
    wanted, current = spec.database.locale, state.database.locale
    if current and current != wanted:
        yield Finding(
            "CITUS_LOCALE_CHANGED",
            f"citus_locale is {wanted}, but the database {spec.database.name} on {spec.host} has the locale "
            f"{current!r}, and PostgreSQL cannot change the locale of a database",
            f"Set citus_locale: {current!r}. To use another locale, load a dump into a new cluster; see "
            "docs/citus/load-dump.md",
        )
    elif not state.has_locale and not state.missing_packages:
        yield Finding(
            "CITUS_LOCALE_UNKNOWN",
            f"citus_locale is {wanted}, but {spec.host} has no such locale",
            "Correct the name. `locale -a` lists the locales, with .utf8 in place of .UTF-8",
        )


def _find_unsupported_patroni_changes(spec: ServerSpec, state: ServerState) -> Iterator[Finding]:
    if not spec.patroni:
        problem = f"citus_ha is false, but Patroni manages {spec.host}"
        yield Finding("CITUS_HA_DISABLE_UNSUPPORTED", problem, "Set citus_ha: true")
        return
    current, wanted = map(identity.parse_patroni_identity, _read_patroni_configs(spec, state))
    for name, value in current.items():
        if wanted.get(name) != value:
            yield Finding(
                "CITUS_HA_IDENTITY_CHANGED",
                f"{name} is {wanted.get(name)} for {spec.host}, but Patroni uses {value}, and this cannot change once "
                "Patroni manages the node",
                f"Set {name} back to {value}. To move a node, add a new standby and then remove the old node",
            )


def _read_patroni_configs(spec: ServerSpec, state: ServerState) -> tuple[str, str]:
    """Return the current and the desired content of Patroni's configuration file."""
    path = spec.patroni.config if spec.patroni else ""
    return _read_text(state, path), next((file.text or "" for file in spec.files if file.path == path), "")


def is_open_to_proxies(spec: ServerSpec, state: ServerState) -> bool:
    return spec.patroni is not None and PROXY_COMMENT in _read_text(state, spec.patroni.config)


def check_etcd_hosts(spec: ServerSpec, state: ServerState) -> Finding | None:
    """Return an error if Patroni would keep none of its etcd hosts. It applies only while that etcd cluster works."""
    current, wanted = map(identity.parse_etcd_hosts, _read_patroni_configs(spec, state))
    if not (state.patroni.is_running and current) or {*current} & {*wanted}:
        return None
    return Finding(
        "CITUS_ETCD_CHANGED",
        f"citus_etcd_endpoints or the group citus_etcd has the hosts {', '.join(wanted)}, but Patroni uses "
        f"{', '.join(current)}. While the nodes use different etcd clusters, each could elect a primary",
        "Restore the previous hosts. Then replace one etcd member at a time; see docs/citus/etcd.md",
    )


def check_pause(spec: DesiredServer, state: ServerState) -> Finding | None:
    """Return an error if the run would restart a paused group, whose primary Patroni does not switch over."""
    patroni, running = spec.patroni, state.running
    if not (patroni and running and state.patroni.is_running and state.patroni.settings.get("pause")):
        return None
    reasons = [] if patroni.restart in ("never", "switchover") else find_restart_reasons(spec, state)
    if patroni.restart == "always" and not running.is_standby:
        reasons = ["requested"]
    consequence = f", but {spec.host} must restart ({', '.join(reasons)})"
    return patroni.describe_pause(spec.host, consequence) if reasons else None


def check_unlogged_tables(spec: DesiredServer, state: ServerState) -> list[Finding]:
    """Return the errors if a later task of this run hands the primary over to Patroni, restarts it or replaces it."""
    restart = spec.patroni.restart if spec.patroni else "never"
    if restart == "never" or (
        restart == "if_needed" and state.patroni.is_managed and not find_restart_reasons(spec, state)
    ):
        return []
    return list_unconfirmed(find_unlogged_risks(spec, state), spec.confirm)


def _plan_patroni_steps(cluster: str, spec: PatroniSpec, state: PatroniState) -> list[ServerStep]:
    if not state.is_running:
        return [StartPatroni(cluster)]
    # An operator may pause Patroni.
    applied = {name: value for name, value in state.settings.items() if name != "pause"}
    is_outdated = state.settings and applied != spec.settings.build_document()
    return [*([StartSocket()] if state.is_socket_inactive else []), *([StorePatroniSettings()] if is_outdated else [])]


def find_restart_reasons(spec: DesiredServer, state: ServerState) -> list[str]:
    """Return the reasons why a running server needs a restart, as short phrases."""
    if not state.running:
        return []
    limits = predict_limits_after_restart(spec, state)
    new_values = {**state.new_values, **limits}
    reasons = ["requested"] if spec.force else []
    for name, known in sorted(state.running.settings.items()):
        # Patroni removes its recovery settings after a promotion, and they matter only during a recovery.
        if state.patroni.is_managed and name.startswith("recovery_target") and name not in spec.settings:
            continue
        is_pending = known.pending_restart and name not in limits
        if not is_pending and new_values.get(name, known.setting) == known.setting:
            continue
        if known.source == "command line" and not state.patroni.is_managed:
            # A restart would apply the same override. find_overridden_settings() reports it.
            continue
        if name in spec.settings:
            reasons.append(f"{name}: {known.shown} -> {format_value(spec.settings[name])}")
        else:
            reasons.append(f"{name} is no longer {known.shown}")
    reasons += [f"the sandbox must allow writing to {path}" for path in state.blocked_paths]
    # Packages may also have been upgraded outside Cistern.
    reasons += [
        f"{component}: {active} -> {installed}"
        for component, (active, installed) in state.versions.items()
        if active != installed
    ]
    return reasons


def list_warnings(spec: DesiredServer, state: ServerState) -> list[Finding]:
    return [*state.start.list_warnings(), *find_overridden_settings(spec, state), *_find_former_proxies(spec, state)]


def _find_former_proxies(spec: DesiredServer, state: ServerState) -> Iterator[Finding]:
    for file in spec.files:
        current = state.files.get(file.path)
        if PROXY_COMMENT in ((current and current.text) or "") and PROXY_COMMENT not in (file.text or ""):
            yield haproxy.describe_undeclared("citus", "citus_proxy_port is now 0 on all hosts")


def find_overridden_settings(spec: DesiredServer, state: ServerState) -> Iterator[Finding]:
    """Yield a warning for each inventory setting that is overridden on the server, as by ALTER SYSTEM."""
    settings = state.running.settings if state.running else {}
    repeated = {*SET_BY_PATRONI} if state.patroni.is_managed else set()
    for name in sorted((set(spec.settings) & set(settings)) - repeated - {*STORED_SETTINGS}):
        known = settings[name]
        origin, remedy = known.sourcefile, "remove it from that file"
        if known.source in NON_FILE_SOURCES:
            origin, remedy = NON_FILE_SOURCES[known.source]
        elif origin and origin.endswith("postgresql.auto.conf"):
            remedy = "ALTER SYSTEM RESET {name}"
        if origin not in (None, spec.conf.path):
            yield Finding(
                "CITUS_SETTING_OVERRIDDEN",
                f"the setting {name} is {known.shown} because {origin} overrides the inventory; to fix: "
                f"{remedy.format(name=name)}",
                severity=Severity.WARNING,
            )
