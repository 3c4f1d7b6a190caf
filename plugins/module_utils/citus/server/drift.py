"""Compare a node's server with the inventory. Read-only."""

import typing
from subprocess import TimeoutExpired

from ...host import certificate, files
from ...host.codes import extract_error_code, strip_error_code
from ...host.errors import ConfigRejected, Refused
from ...host.safety import refuse_unconfirmed_risks
from .. import client, sandbox
from ..patroni.observe import find_group_problems
from . import settings as citus_settings
from . import validate
from .contract import Have, Request, Running, Want
from .hazards import STEP_HAZARDS
from .observe import find_host_problems, format_unit_name, get_config_dir, read_server_state
from .plan import collect_overridden_setting_warnings, plan_server_changes

# Expected errors while inspecting or changing a node.
FAILURES = (Refused, ConfigRejected, RuntimeError, OSError, client.Error, client.Absent, TimeoutExpired)
# pg_settings.context of settings that need a restart.
AT_START = "postmaster"


def build_desired_state(params, have: Have) -> Want:
    """Return the PostgreSQL server's desired state: the module's arguments plus the settings computed for this host."""
    machine = {"memory_mb": have["facts"]["memory_mb"], "cores": have["facts"]["cores"]}
    cluster = {
        key: params[key] for key in ("nodes", "clients", "address", "addresses", "port", "archive_command", "tls")
    }
    cluster["patroni"] = params.get("patroni")
    # Before the installation, assume the newest minor release.
    cluster["version"] = have["version"] or (int(params["version"]), 99)
    settings = citus_settings.merge_inventory_settings_over_defaults(machine, cluster, params["layers"])
    conf = {**params["conf"], "content": params["conf"]["content"] + citus_settings.render_settings(settings)}
    more = {"conf": conf, "settings": settings, "restart": params["phase"] == "restart"}
    more["force"] = params.get("force", False)
    return typing.cast("Want", {**params, **more})


def inspect_node(params) -> tuple[Want, Have]:
    """Inspect the node's PostgreSQL server and compute its desired settings. Return (desired, observed) state."""
    merged, _secret = files.merge_secret_content(params["files"])
    params = {**params, "files": merged, "database": {**params["database"], "password": params["password"]}}
    if params.get("writable_paths") is not None:
        params = _add_sandbox(params)
    rotates = params["phase"] in ("observe", "change")
    request: Request = typing.cast(
        "Request", {**params, "tls": certificate.disable_rotation_unless_allowed(params["tls"], rotates)}
    )
    have = read_server_state(request)
    want = build_desired_state(params, have)
    on_disk = have["files"][want["conf"]["path"]]
    if have["running"] and have["data"]["is_initialized"] and on_disk and on_disk["text"] != want["conf"]["content"]:
        names = _find_settings_needing_restart(want, have["running"], on_disk["text"] or "")
        have["meant"] = validate.validate_settings(want, names)
    return want, have


def _add_sandbox(params):
    """Return the module's arguments with the sandbox's drop-ins, which depend on the host's symbolic links."""
    paths = sandbox.resolve_writable_paths(params["data_dir"], params["writable_paths"])
    drop_ins = [sandbox.describe_drop_in(format_unit_name(params), sandbox.list_properties(paths))]
    if patroni := params["patroni"]:
        # Patroni writes postgresql.conf.
        paths = sandbox.resolve_writable_paths(params["data_dir"], [*paths, get_config_dir(params)])
        drop_ins.append(sandbox.describe_drop_in(patroni["unit"], sandbox.list_properties(paths, has_watchdog=True)))
    # The backup services read the data directory.
    for unit in ("@.service", "-stanza.service"):
        drop_in = sandbox.describe_drop_in(f"cistern-citus-backup-{params['cluster']}{unit}", sandbox.VISIBLE_HOME)
        drop_ins.append({**drop_in, "absent": not (params["archive_command"] and sandbox.uses_home(paths))})
    return {**params, "writable_paths": paths, "files": [*params["files"], *drop_ins]}


def _find_settings_needing_restart(want: Want, running: Running, text) -> list[str]:
    """Return the names of the changed settings that need a restart."""
    lines = set((want["conf"]["content"] or "").splitlines()) ^ set(text.splitlines())
    names = {line.split(" = ")[0] for line in lines}
    return sorted(name for name, each in running["settings"].items() if each["context"] == AT_START and name in names)


def detect_server_drift(params):
    """Check whether the node's PostgreSQL server differs from the inventory, and gather the node's facts.

    In the result, `differs` is whether changes are needed, `notes` has warnings, and `refused` has any reasons why the
    changes cannot be made. The other keys describe the node.
    """
    want, have = inspect_node({**params, "phase": "observe", "upgrades": {}})
    try:
        steps = plan_server_changes(want, have)
        refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
        awaits_patroni = bool(want["patroni"]) and not have["patroni"]["is_managed"]
        found = {"differs": steps != [] or awaits_patroni, "notes": collect_overridden_setting_warnings(want, have)}
    except Refused as refusal:
        found = {"differs": True, "notes": [], "refused": list(refusal.args)}
    return {
        **found,
        **(_describe_group_member(want, have) if want["patroni"] else {}),
        "metadata": have["metadata"],
        "replaces_data": not have["exists"] and bool(have["configured_data"] or have["data"]["has_databases"]),
        "facts": {**have["facts"], "version": have["version"], "wrong": find_host_problems(want)},
        "tls": have["tls"],
        "database": have["database"] or {"exists": False, "owner": None, "role": None, "extensions": {}},
        "free_bytes": have["free_bytes"],
    }


def _describe_group_member(want: Want, have: Have):
    """Describe this node's role and data, from which the Ansible controller determines the Patroni group's primary.

    Return {member: that description, health: the group's warnings}. Only the primary reports warnings.
    """
    found, running = have["patroni"], have["running"]
    role = running and ("standby" if running["standby"] else "primary")
    member = {
        "role": role,
        "is_managed": found["is_managed"],
        "has_standby_signal": found["has_standby_signal"],
        "is_moving_shards": found["is_moving_shards"],
        "system_id": found["control"] and found["control"]["system_id"],
        "has_files": have["data"]["has_files"],
        "has_databases": have["data"]["has_databases"],
    }
    return {"member": member, "health": find_group_problems(want) if found["is_managed"] and role == "primary" else []}


def format_node_error(error, params):
    """Format an error on a Citus node as a message that names the node's PostgreSQL configuration directory."""
    code, text = extract_error_code(client.format_error_with_code(error)), strip_error_code(error)
    return f"[{code}] {text[:1].upper()}{text[1:]}. The configuration directory is {get_config_dir(params)}."
