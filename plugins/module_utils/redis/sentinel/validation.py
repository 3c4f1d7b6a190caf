"""Reject settings with which a Sentinel cannot run. Does no I/O."""

from ...host.errors import Refused
from ...host.findings import Finding
from . import conf, logins
from .contract import Have, Want


def validate_settings(want: Want, have: Have) -> None:
    """Raise Refused if a password or setting cannot work with this Sentinel version."""
    for variable, password in [
        *([("redis_sentinel_password", want["password"])] if want["password"] else []),
        ("redis_sentinel_admin_password", want["admin_password"]),
        *[(f"redis_password of {each['name']}", each["auth_pass"]) for each in want["deployments"]],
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
    version, own = have["running_version"] or have["version"], conf.parse_config(want["conf"]["content"])["own"]
    if not conf.supports_runtime_config_changes(version) and "yes" in (
        own.get("resolve-hostnames"),
        own.get("announce-hostnames"),
    ):
        raise Refused(
            Finding(
                "SENTINEL_HOSTNAMES_UNSUPPORTED",
                f"Sentinel {version} does not support host names",
                "Set redis_address to IP addresses, or install Redis 6.2 or later.",
            )
        )
    if not want["password"] and (not conf.supports_runtime_config_changes(version) or logins.is_shared(have)):
        raise Refused(
            Finding(
                "SENTINEL_ANONYMOUS_UNSUPPORTED",
                "redis_sentinel_anonymous_discovery requires Redis 6.2 or later on all Sentinels, because Sentinel "
                "6.0 would allow every command without a password",
                "Upgrade the Sentinels, or remove the variable and give the clients redis_sentinel_password.",
            )
        )
    if "".join(have["settings"].get("aclfile", [])):
        raise Refused(
            Finding(
                "SENTINEL_ACL_FILE_UNSUPPORTED",
                f"{want['conf']['path']} sets aclfile, so a restart would undo the Sentinel's logins",
                "Stop the Sentinel, replace that line with the lines of the ACL file, and start it.",
            )
        )
    if conf.version_logs_passwords(version) and not have["first"] and not conf.get_log_file(want["conf"]["content"]):
        for each in want["deployments"]:
            known = have["monitors"].get(each["name"], {}).get("auth-pass")
            if known != each["auth_pass"] and each["name"] not in have["blocked"]:
                raise Refused(
                    Finding(
                        "SENTINEL_LOG_FILE_REQUIRED",
                        f"Sentinel {version} logs the redis_password of {each['name']} when Cistern configures the "
                        "Sentinel, and the password cannot be masked in the systemd journal",
                        "Set redis_sentinel_log_file to a file path.",
                    )
                )
