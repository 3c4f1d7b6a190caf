"""Messages and diffs for the steps of a Sentinel, with secrets masked."""

from ...host import files, secrets
from ..instance.describe import USER_MESSAGES
from . import conf, logins
from .contract import Have, Reason, Step, Want
from .plan import PASSWORD, find_replicas_and_sentinels_not_in_inventory, list_unmanaged_monitors

UNKNOWN_MEMBER = {
    "replica": "[SENTINEL_UNKNOWN_REPLICA] the Sentinel lists the replica",
    "sentinel": "[SENTINEL_UNKNOWN_PEER] the Sentinel lists the peer",
}


def format_change_reasons(why: list[Reason]) -> str:
    """Format the reasons for a Sentinel restart or change as a comma-separated string, with secrets masked."""
    return ", ".join(
        f"{each['name']}: {secrets.mask_setting(each['name'], each['have'])} -> "
        f"{secrets.mask_setting(each['name'], each['want'])}"
        if "want" in each
        else each["name"]
        for each in why
    )


def _format_monitor(monitor) -> str:
    return f"monitor {monitor['name']} at {monitor['address']} {monitor['port']}, quorum {monitor['quorum']}"


def describe_step(step: Step) -> str:
    """Return the operator message that describes a planned change to a Sentinel, with secrets masked."""
    do = step["do"]
    if do in ("set", "set own"):
        prefix = f"{step['name']} " if do == "set" else ""
        pairs = [
            f"{prefix}{name} {secrets.mask_setting(name, step['have'][name])} -> {secrets.mask_setting(name, value)}"
            for name, value in step["want"].items()
        ]
        return "[SENTINEL_SET_CONFIG] set at runtime: " + ", ".join(pairs)
    if do in USER_MESSAGES:
        return USER_MESSAGES[do].format(**step)
    if do == "certificate":
        return f"[TLS_INSTALL_CERTIFICATE] install a new certificate: {format_change_reasons(step['why'])}"
    if do == "client certificate":
        return (
            "[TLS_INSTALL_CLIENT_CERTIFICATE] install a client certificate for local services: "
            f"{format_change_reasons(step['why'])}"
        )
    if do == "monitor":
        return f"[SENTINEL_ADD_MONITOR] configure the Sentinel to {_format_monitor(step)}"
    if do == "forget":
        return (
            f"[SENTINEL_RESET_MONITOR] run SENTINEL RESET {step['name']} so that the Sentinel forgets "
            f"{', '.join(step['endpoints'])}"
        )
    if do == "unmonitor":
        return f"[SENTINEL_REMOVE_MONITOR] stop monitoring {step['name']} (SENTINEL REMOVE)"
    if do == "restart":
        return f"[UNIT_RESTART] restart {step['unit']}: {format_change_reasons(step['why'])}"
    if do == "edit":
        return f"[SENTINEL_EDIT_CONFIG] edit {step['path']}: {format_change_reasons(step['why'])}"
    if do == "write" and "monitors" in step:
        monitors = "; ".join(map(_format_monitor, step["monitors"]))
        return f"[FILE_WRITE] write the Sentinel configuration {step['path']}: {monitors}".removesuffix(": ")
    messages = {
        "accept": "[SENTINEL_ADD_PASSWORD] accept the new Sentinel password in addition to the old one",
        "accept only": "[SENTINEL_REMOVE_OLD_PASSWORDS] remove the old Sentinel passwords",
        "admin": "[SENTINEL_SET_ADMIN] let cistern-admin log in with all permissions and its new password",
        "admin only": "[SENTINEL_REMOVE_OLD_ADMIN_PASSWORDS] remove the old passwords of cistern-admin",
        "restrict": "[SENTINEL_RESTRICT_CLIENTS] allow the Sentinel's user default only to discover servers",
        "share": "[SENTINEL_SHARE_LOGIN] give the Sentinel's user default all permissions, which Sentinel 6.0 needs",
        "attributes": f"[FILE_SET_PERMISSIONS] set owner and mode of {step.get('path')}",
        "flush": f"[SENTINEL_FLUSH_CONFIG] save the Sentinel's configuration to {step.get('path')}",
        "write": f"[FILE_WRITE] write {step.get('path')}",
        "remove": f"[FILE_REMOVE] remove {step.get('path')}",
        "reload units": "[UNIT_DAEMON_RELOAD] run systemctl daemon-reload",
        "enable": f"[UNIT_ENABLE] enable {step.get('unit')}",
        "start": f"[UNIT_START] start {step.get('unit')}",
    }
    return messages[do]


def describe_pending_restart(step: Step) -> str:
    """Return the message that a Sentinel needs a restart, which happens later in the playbook."""
    return f"[SENTINEL_RESTART_PENDING] pending restart of {step['unit']}: {format_change_reasons(step['why'])}"


def do_steps_revoke_password(steps: list[Step]) -> bool:
    """Whether the planned steps make the Sentinel stop accepting a password of its clients."""
    reasons = [reason["name"] for step in steps if step["do"] == "restart" for reason in step["why"]]
    return PASSWORD in reasons or any(step["do"] == "accept only" for step in steps)


def list_operator_warnings(want: Want, have: Have) -> list[str]:
    """Return warnings about monitors and servers outside the inventory, and limits of Sentinel 6.0."""
    found = [
        f"[SENTINEL_UNMANAGED_MONITOR] the Sentinel also monitors {name}, which is not in the inventory and is left "
        "unchanged. Anyone who controls its servers can obtain the Sentinels' password. If you do not know it, run "
        "SENTINEL REMOVE for it as cistern-admin, and change redis_sentinel_admin_password"
        for name in list_unmanaged_monitors(want, have)
    ]
    found += [
        f"[SENTINEL_UNMANAGED_USER] the Sentinel has the ACL user {name}, which is not in the inventory and keeps its "
        "permissions. If you do not know it, run ACL DELUSER for it and then SENTINEL FLUSHCONFIG, as cistern-admin"
        for name in have["unmanaged_users"]
    ]
    version = have["running_version"] or have["version"]
    has_acl = conf.supports_runtime_config_changes(version)
    if not has_acl or logins.is_shared(have):
        old = [peer["name"] for peer in have["peers"] if not peer["has_acl"]] if has_acl else ["this host"]
        found.append(
            f"[SENTINEL_CLIENTS_UNRESTRICTED] Sentinel 6.0 on {', '.join(old)} has no ACLs, so any client with "
            "redis_sentinel_password can redirect other clients and obtain the Sentinels' password for Redis. Upgrade "
            "all Sentinels to 6.2 or later, and then run cistern.core.redis again"
        )
    if not has_acl:
        found += [
            f"[SENTINEL_ACL_UNSUPPORTED] Sentinel {version} does not support ACLs, so the user {user['name']} is not "
            "created"
            for user in want["users"]
        ]
    for each in want["deployments"]:
        for kind, endpoints in find_replicas_and_sentinels_not_in_inventory(each, have).items():
            found += [
                f"{UNKNOWN_MEMBER[kind]} {endpoint} for {each['name']}, which is not in the inventory"
                for endpoint in endpoints
            ]
    return found


def build_diffs(steps: list[Step], want: Want, have: Have) -> list[dict]:
    """Return the --diff entries for files and runtime settings."""
    wanted = {file["path"]: file for file in want["files"]}
    found = []
    for step in steps:
        if step["do"] in ("write", "remove") and step["path"] in wanted:
            found.append(files.build_file_diff(wanted[step["path"]], have["files"][step["path"]]))
        elif step["do"] in ("write", "edit", "restart"):
            found += _diff_config_file(step, want, have)
        elif step["do"] in ("set", "set own"):
            header = f"sentinel {step['name']}" if step["do"] == "set" else "sentinel"
            sides = [
                "".join(f"{name} {secrets.mask_setting(name, value)}\n" for name, value in step[side].items())
                for side in ("have", "want")
            ]
            found.append({"before_header": header, "after_header": header, "before": sides[0], "after": sides[1]})
    return found


def _diff_config_file(step: Step, want: Want, have: Have):
    content = logins.build_config(want, have)
    if "monitors" in step:
        text = conf.build_initial_config(content, step["monitors"], want["hooks"])
    else:
        text = conf.update_config(have["text"] or "", content, want["deployments"], want["hooks"])
    if text == have["text"]:
        return []
    return [
        files.build_file_diff({**want["conf"], "content": text}, have["files"][want["conf"]["path"]], conf.mask_secrets)
    ]
