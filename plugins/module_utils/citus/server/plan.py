"""Plan the steps that make a node's PostgreSQL server match the inventory. Does no I/O."""

from ...host import files
from ...host.errors import Refused
from ...host.findings import Finding
from ..patroni import drift as patroni
from .contract import Have, Running, Step, Want
from .settings import PATRONI_PARAMETERS, format_value

# {pg_settings.source: (origin, remedy)} for values that do not come from a configuration file.
NON_FILE_SOURCES = {
    "command line": ("the server's command line", "remove it from pg_ctl.conf"),
    "database": ("a setting of database postgres", "ALTER DATABASE postgres RESET {name}"),
    "user": ("a setting of role postgres", "ALTER ROLE postgres RESET {name}"),
    "global": ("a setting for all roles", "ALTER ROLE ALL RESET {name}"),
}
# Patroni repeats these settings in postgresql.conf or on the command line, with the inventory's values.
SET_BY_PATRONI = (*PATRONI_PARAMETERS, "listen_addresses", "port", "wal_level", "citus.local_hostname")


def plan_server_changes(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that make the PostgreSQL server match the inventory. Raises Refused."""
    _refuse_unsupported_changes(want, have)
    running = have["running"]
    steps: list[Step] = []
    if patroni.is_cloned_by_patroni(want, have):
        steps += [] if have["configured_data"] else [{"do": "create configuration"}]
    elif not have["exists"]:
        steps.append({"do": "create cluster"})
    if have["tls"]["why"]:
        # Install the certificate first, because the server opens it when it reads the settings.
        steps.append({"do": "certificate", "why": have["tls"]["why"]})
    steps += [
        {"do": "remove" if file.get("absent") else "write", "path": file["path"]}
        for file in [*want["files"], want["conf"]]
        if files.list_differences(file, have["files"].get(file["path"]))
    ]
    if running is None and not patroni.is_cloned_by_patroni(want, have):
        return [*steps, {"do": "start"}]
    if running and (steps or have["unread"]):
        steps.append({"do": "reload"})
    if patroni.is_managed(have):
        steps += _plan_patroni_steps(want, have)
    elif want.get("patroni"):
        # The citus_patroni module starts a new standby, and restarts a primary when it hands it over to Patroni.
        return steps
    why = find_restart_reasons(want, have, running) if running else []
    if why:
        steps.append({"do": "restart" if want["restart"] else "report", "why": why})
    return steps


def _refuse_unsupported_changes(want: Want, have: Have):
    if reasons := patroni.find_unsupported_patroni_changes(want, have):
        raise Refused(*reasons)
    if have["running"] and have["running"]["standby"] and not patroni.is_managed(have):
        raise Refused(
            Finding(
                "CITUS_SERVER_IS_STANDBY",
                f"{want['cluster']} on {want['host']} is a standby that Patroni does not "
                "manage; promote it, or remove the host from the inventory. If citus_ha is true, stop the standby and "
                "rerun, so that Patroni can take it over",
            )
        )
    if outside := have.get("data_outside"):
        raise Refused(
            Finding(
                "CITUS_DATA_OUTSIDE_SANDBOX",
                f"{want['host']} has tablespaces or WAL in {outside}, which PostgreSQL could not write in its systemd "
                "sandbox. If you put them there, add these paths to citus_writable_paths",
            )
        )
    configured = have["configured_data"]
    if have["exists"] and configured and configured["path"] != have["data"]["path"]:
        raise Refused(
            Finding(
                "CITUS_DATA_DIR_CHANGED",
                f"citus_data_dir is {want['data_dir']}, but {want['host']} uses {configured['path']}, and Cistern "
                "does not move data",
                "Set citus_data_dir back to the previous value, or stop the server, move the directory and run: "
                f"pg_conftool {want['version']} {want['cluster']} set data_directory {want['data_dir']}",
            )
        )


def _plan_patroni_steps(want: Want, have: Have) -> list[Step]:
    if not have["patroni"]["is_running"]:
        return [{"do": "start patroni"}]
    applied = have["patroni"]["settings"]
    return [{"do": "store settings"}] if applied and patroni.has_settings_drift(want, applied) else []


def find_restart_reasons(want: Want, have: Have, running: Running) -> list[str]:
    """Return the reasons why the server needs a restart, as short phrases."""
    settings, is_managed = running["settings"], patroni.is_managed(have)
    limits = patroni.predict_limits_after_restart(want, have) if is_managed else {}
    new_values = {**have["meant"], **limits}
    reasons = ["requested"] if want.get("force") else []
    for name, known in sorted(settings.items()):
        is_pending = known["pending_restart"] and name not in limits
        if not is_pending and new_values.get(name, known["setting"]) == known["setting"]:
            continue
        if known.get("source") == "command line" and not is_managed:
            # A restart would apply the same override. collect_overridden_setting_warnings() reports it.
            continue
        if name in want["settings"]:
            reasons.append(f"{name}: {known['shown']} -> {format_value(want['settings'][name])}")
        else:
            reasons.append(f"{name} is no longer {known['shown']}")
    reasons += [f"the sandbox must allow writing to {path}" for path in have.get("blocked_paths", [])]
    # Packages may also have been upgraded outside Cistern.
    reasons += [
        f"{component}: {active} -> {installed}"
        for component, (active, installed) in have["versions"].items()
        if active != installed
    ]
    return reasons


def describe_step(step: Step, want: Want) -> str:
    """Describe a planned change to the PostgreSQL server for the operator."""
    name = f"{want['version']}/{want['cluster']}"
    reason = ", ".join(step["why"]) if isinstance(step.get("why"), list) else step.get("why")
    messages = {
        "create cluster": (
            f"[CITUS_CLUSTER_CREATE] create the database cluster {name} in {want['data_dir']}, with checksums"
        ),
        "create configuration": f"[CITUS_STANDBY_CREATE] create the configuration of the standby {name}",
        "start patroni": f"[UNIT_START] start Patroni for {name}",
        "store settings": "[CITUS_PATRONI_CONFIGURE] store the Patroni settings of this node group in etcd",
        "write": f"[FILE_WRITE] write {step.get('path')}",
        "remove": f"[FILE_REMOVE] remove {step.get('path')}",
        "certificate": f"[TLS_INSTALL_CERTIFICATE] install a certificate from the CA: {reason}",
        "start": f"[UNIT_START] start {name}",
        "reload": f"[CITUS_RELOAD_CONFIG] reload {name}",
        "restart": f"[UNIT_RESTART] restart {name}: {reason}",
        "report": f"[CITUS_RESTART_PENDING] {name} needs a restart: {reason}",
    }
    return messages[step["do"]]


def collect_overridden_setting_warnings(want: Want, have: Have) -> list[str]:
    """Return a warning for each inventory setting that is overridden on the server, as by ALTER SYSTEM."""
    found = []
    settings = have["running"]["settings"] if have["running"] else {}
    repeated = {*SET_BY_PATRONI} if patroni.is_managed(have) else set()
    for name in sorted((set(want["settings"]) & set(settings)) - repeated):
        known = settings[name]
        origin, remedy = known.get("sourcefile"), "remove it from that file"
        if known.get("source") in NON_FILE_SOURCES:
            origin, remedy = NON_FILE_SOURCES[known["source"]]
        elif origin and origin.endswith("postgresql.auto.conf"):
            remedy = "ALTER SYSTEM RESET {name}"
        if origin not in (None, want["conf"]["path"]):
            found.append(
                f"[CITUS_SETTING_OVERRIDDEN] the setting {name} is {known['shown']} because {origin} overrides the "
                f"inventory; to fix: {remedy.format(name=name)}"
            )
    return found
