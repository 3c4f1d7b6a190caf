"""Messages and diffs for the steps of a Redis instance, with secrets masked."""

from ...host import files, kernel, secrets
from ...host.codes import strip_error_code
from .. import configuration
from . import replication_risks
from .contract import Have, Step, Want

FILE_AND_UNIT_MESSAGES = {
    "write": "[FILE_WRITE] write {path}",
    "remove": "[FILE_REMOVE] remove {path}",
    "rewrite aof": "[REDIS_REWRITE_AOF] rewrite the AOF so that the new configuration can load it",
    "reload units": "[UNIT_DAEMON_RELOAD] run systemctl daemon-reload",
    "enable": "[UNIT_ENABLE] enable {unit}",
    "start": "[UNIT_START] start {unit}",
}
TLS_MESSAGES = {
    "read certificates": "[TLS_RELOAD_CERTIFICATES] reload the TLS certificates",
    "leave alone": "[SENTINEL_SUSPEND_RECONFIGURATION] stop the Sentinels from reconfiguring the replicas of "
    "{name} while they switch ports",
}
USER_MESSAGES = {
    "make password": "[ACL_GENERATE_PASSWORD] generate a password for the user {name}",
    "user": "[ACL_SET_USER] create or update the user {name}",
    "remove user": "[ACL_REMOVE_USER] remove the user {name}",
    "open default": "[ACL_ENABLE_DEFAULT_USER] enable the default user",
    "close default": "[ACL_DISABLE_DEFAULT_USER] disable the default user",
    "default password": "[ACL_SET_DEFAULT_PASSWORD] set the password of the default user",
    "save users": "[ACL_SAVE_FILE] save the users to {path}",
    "write users": "[ACL_WRITE_FILE] write the inventory's users to {path}",
}


def describe_step(step: Step) -> str:
    """Return the operator message that describes a planned change to an instance, with secrets masked."""
    do = step["do"]
    if do == "set":
        pairs = [
            f"{name} {secrets.mask_setting(name, step['have'][name])} -> {secrets.mask_setting(name, value)}"
            for name, value in step["want"].items()
        ]
        return "[REDIS_SET_CONFIG] set at runtime: " + ", ".join(pairs)
    if do in ("restart", "report"):
        action = "[UNIT_RESTART] restart" if do == "restart" else "[REDIS_RESTART_PENDING] pending restart of"
        return f"{action} {step['unit']}: {', '.join(step['why'])}" + (
            ", preserving its keys in a temporary snapshot" if "carry" in step else ""
        )
    if do == "replicate":
        return f"[REDIS_ATTACH_REPLICA] make this instance a replica of {step['of']} (was {step['have']})"
    if do == "reconnect":
        return f"[REDIS_RECONNECT_REPLICA] reconnect to {step['of']} to announce the new address"
    if do == "switch over":
        return "[REDIS_SWITCH_OVER] switch the primary role over to a replica"
    if do in (*TLS_MESSAGES, *USER_MESSAGES):
        return {**TLS_MESSAGES, **USER_MESSAGES}[do].format(**step)
    if do == "certificate":
        return f"[TLS_INSTALL_CERTIFICATE] install a new certificate: {strip_error_code(step['why'][0])}"
    if do == "client certificate":
        return (
            "[TLS_INSTALL_CLIENT_CERTIFICATE] install a client certificate for local services: "
            f"{strip_error_code(step['why'][0])}"
        )
    if do == "append only":
        return f"[REDIS_SWITCH_AOF] set appendonly to {step['to']} at runtime, keeping all keys"
    if do == "kernel":
        return f"[HOST_SET_KERNEL_PARAMETER] set the kernel parameter {step['name']}: {step['have']} -> {step['want']}"
    if do == "write" and step.get("replicaof"):
        return f"[FILE_WRITE] write {step['path']} with replicaof {step['replicaof']}"
    if do == "write" and "appendonly" in step:
        return (
            f"[FILE_WRITE] write {step['path']}, keeping appendonly {step['appendonly']} in the file until the "
            "running server has switched that setting"
        )
    return FILE_AND_UNIT_MESSAGES[do].format(**step)


def list_operator_warnings(want: Want, have: Have) -> list[str]:
    """Return notices about ACL file permissions, data recovery, and kernel settings that a container cannot change."""
    found = have["risks"] + replication_risks.describe_recovery_from_replica(want, have)
    if not have["container"]:
        return found
    return found + [
        f"[HOST_KERNEL_PARAMETER_UNMANAGED] {name} is {have['kernel'].get(name, 'not readable')} and should be "
        f"{value}: set it on the container's host"
        for name, value in want["kernel"].items()
        if not kernel.is_kernel_setting_sufficient(name, have["kernel"].get(name, "0"), value)
    ]


def build_diffs(steps: list[Step], want: Want, have: Have) -> list[dict]:
    """Return the --diff entries for files and runtime settings."""
    wanted = {file["path"]: file for file in [want["conf"], *want["files"]]}
    found = [
        files.build_file_diff(wanted[path], have["files"][path], configuration.mask_secrets)
        for path in dict.fromkeys(step["path"] for step in steps if step["do"] in ("write", "remove"))
    ]
    for step in steps:
        if step["do"] == "set":
            shown = [
                configuration.mask_secrets("".join(f"{name} {text}\n" for name, text in step[side].items()))
                for side in ("have", "want")
            ]
            found.append(
                {
                    "before_header": "running server",
                    "after_header": "running server",
                    "before": shown[0],
                    "after": shown[1],
                }
            )
    return found
