"""Plan the steps that make a node's PostgreSQL server match the inventory. Does no I/O."""

from ansible_collections.cistern.core.plugins.module_utils.citus.server.contract import Have, Running, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.citus.server.settings import format_value
from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused

# {pg_settings.source: (origin, remedy)} for values that do not come from a configuration file.
NON_FILE_SOURCES = {
    "command line": ("the server's command line", "remove it from pg_ctl.conf"),
    "database": ("a setting of database postgres", "ALTER DATABASE postgres RESET {name}"),
    "user": ("a setting of role postgres", "ALTER ROLE postgres RESET {name}"),
    "global": ("a setting for all roles", "ALTER ROLE ALL RESET {name}"),
}


def plan_server_changes(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that make the PostgreSQL server match the inventory. Raises Refused."""
    running = have["running"]
    if running and running["standby"]:
        raise Refused(
            f"[CITUS_SERVER_IS_STANDBY] {want['cluster']} on {want['host']} is a standby, but a Citus node must be a "
            "primary; promote it, or remove the host from the inventory"
        )
    configured = have["configured_data"]
    if have["exists"] and configured and configured["path"] != have["data"]["path"]:
        raise Refused(
            f"[CITUS_DATA_DIR_CHANGED] citus_data_dir is {want['data_dir']}, but {want['host']} uses "
            f"{configured['path']}, and Cistern does not move data. Restore the previous value, or stop the server, "
            f"move the directory and run: pg_conftool {want['version']} {want['cluster']} set data_directory "
            f"{want['data_dir']}"
        )
    steps: list[Step] = [] if have["exists"] else [{"do": "create cluster"}]
    if have["tls"]["why"]:
        # Install the certificate first, because the server opens it when it reads the settings.
        steps.append({"do": "certificate", "why": have["tls"]["why"]})
    steps += [
        {"do": "remove" if file.get("absent") else "write", "path": file["path"]}
        for file in [*want["files"], want["conf"]]
        if files.list_differences(file, have["files"].get(file["path"]))
    ]
    if running is None:
        return [*steps, {"do": "start"}]
    if steps or have["unread"]:
        steps.append({"do": "reload"})
    why = find_restart_reasons(want, have, running)
    if why:
        steps.append({"do": "restart" if want["restart"] else "report", "why": why})
    return steps


def find_restart_reasons(want: Want, have: Have, running: Running) -> list[str]:
    """Return the reasons why the server needs a restart, as short phrases."""
    settings, new_values = running["settings"], have["meant"]
    reasons = []
    for name, known in sorted(settings.items()):
        if not known["pending_restart"] and new_values.get(name, known["setting"]) == known["setting"]:
            continue
        if known.get("source") == "command line":
            # A restart would apply the same override. collect_overridden_setting_warnings() reports it.
            continue
        if name in want["settings"]:
            reasons.append(f"{name}: {known['shown']} -> {format_value(want['settings'][name])}")
        else:
            reasons.append(f"{name} is no longer {known['shown']}")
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
    for name in sorted(set(want["settings"]) & set(settings)):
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
