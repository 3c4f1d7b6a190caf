"""What to do so that the PostgreSQL of a Citus node is what the inventory says: pure, so each decision is a case."""

from ansible_collections.cistern.core.plugins.module_utils.citus.server.contract import Have, Running, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.citus.server.settings import spelled
from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused

# What stands in no file of settings, by pg_settings.source: where it comes from, and what to do there.
ELSEWHERE = {
    "command line": ("the command of the server", "take it out of pg_ctl.conf"),
    "database": ("the database postgres", "ALTER DATABASE postgres RESET {name}"),
    "user": ("the role postgres", "ALTER ROLE postgres RESET {name}"),
    "global": ("all roles", "ALTER ROLE ALL RESET {name}"),
}


def plan(want: Want, have: Have) -> list[Step]:
    """Return the steps, in order. Empty means that all is as it should be."""
    running = have["running"]
    if running and running["standby"]:
        raise Refused(
            f"[CITUS_SERVER_IS_STANDBY] {want['cluster']} on {want['host']} is a standby of another server, "
            "and a node is a primary: promote it, or take the host out of the inventory"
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
        # before the settings, which name it: the server looks for it as it reads them
        steps.append({"do": "certificate", "why": have["tls"]["why"]})
    steps += [
        {"do": "remove" if file.get("absent") else "write", "path": file["path"]}
        for file in [*want["files"], want["conf"]]
        if files.differs(file, have["files"].get(file["path"]))
    ]
    if running is None:
        return [*steps, {"do": "start"}]
    if steps or have["unread"]:
        steps.append({"do": "reload"})
    why = restarts(want, have, running)
    if why:
        steps.append({"do": "restart" if want["restart"] else "report", "why": why})
    return steps


def restarts(want: Want, have: Have, running: Running) -> list[str]:
    """Return why a restart is due, each a part of a sentence."""
    settings, meant = running["settings"], have["meant"]
    why = []
    for name, known in sorted(settings.items()):
        if not known["pending_restart"] and meant.get(name, known["setting"]) == known["setting"]:
            continue
        if known.get("source") == "command line":
            # a start would say it again; the notes tell of it
            continue
        if name in want["settings"]:
            why.append(f"{name}: {known['shown']} -> {spelled(want['settings'][name])}")
        else:
            why.append(f"{name} is no longer {known['shown']}")
    # packages that were replaced under a running server, by whomever
    why += [f"{what}: {runs} -> {has}" for what, (runs, has) in have["versions"].items() if runs != has]
    return why


def describe(step: Step, want: Want) -> str:
    """Return a step as the sentence that the operator reads."""
    name = f"{want['version']}/{want['cluster']}"
    why = ", ".join(step["why"]) if isinstance(step.get("why"), list) else step.get("why")
    sentences = {
        "create cluster": (
            f"[CITUS_CLUSTER_CREATE] create the database cluster {name} in {want['data_dir']}, with checksums"
        ),
        "write": f"[FILE_WRITE] write {step.get('path')}",
        "remove": f"[FILE_REMOVE] remove {step.get('path')}",
        "certificate": f"[TLS_INSTALL_CERTIFICATE] take a certificate of the CA: {why}",
        "start": f"[UNIT_START] start {name}",
        "reload": f"[CITUS_RELOAD_CONFIG] reload {name}",
        "restart": f"[UNIT_RESTART] restart {name}: {why}",
        "report": f"[CITUS_RESTART_PENDING] waits for a restart of {name}: {why}",
    }
    return sentences[step["do"]]


def notes(want: Want, have: Have) -> list[str]:
    """Return what differs and is not ours: settings of the inventory that another file says, too, and later."""
    found = []
    settings = have["running"]["settings"] if have["running"] else {}
    for name in sorted(set(want["settings"]) & set(settings)):
        known = settings[name]
        where, how = known.get("sourcefile"), "take it out there"
        if known.get("source") in ELSEWHERE:
            where, how = ELSEWHERE[known["source"]]
        elif where and where.endswith("postgresql.auto.conf"):
            how = "ALTER SYSTEM RESET {name}"
        if where not in (None, want["conf"]["path"]):
            found.append(
                f"[CITUS_SETTING_OVERRIDDEN] {name} is {known['shown']} by {where}, not by the inventory: "
                f"{how.format(name=name)}"
            )
    return found
