"""Parse sentinel.conf, and edit it without losing the state that Sentinel stores in it."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ...host import secrets, versions
from ...host.endpoint import Endpoint, is_loopback
from .. import configuration, tls, topology
from ..connection import ADMIN_USER
from .spec import MonitoredDeployment

# Global options, written as `sentinel NAME VALUE`. All other `sentinel` lines belong to a monitor.
GLOBAL_OPTIONS = (
    "myid",
    "current-epoch",
    "announce-ip",
    "announce-port",
    "announce-hostnames",
    "resolve-hostnames",
    "sentinel-user",
    "sentinel-pass",
    "deny-scripts-reconfig",
    "loglevel",
)
# State that Sentinel discovers and maintains.
MEMBER_OPTIONS = ("known-replica", "known-slave", "known-sentinel")
STATE_OPTIONS = (*MEMBER_OPTIONS, "config-epoch", "leader-epoch", "rename-command")
# Directives that must be present with TLS and absent without it.
TLS = (
    *("tls-port", "tls-replication", "tls-auth-clients", "tls-protocols", "tls-ciphers", "tls-ciphersuites"),
    *("tls-cert-file", "tls-key-file", "tls-ca-cert-file"),
)
HOOKS = ("notification-script", "client-reconfig-script")
# Sentinel 6.0 supports none of these options, nor SENTINEL CONFIG SET or ACLs.
SINCE_6_2 = ("announce-hostnames", "resolve-hostnames")
# The ACL flag of a user that needs no password.
NO_PASSWORD = "nopass"
# Sentinel's defaults for a monitor.
DEFAULTS = {
    "down-after-milliseconds": "30000",
    "failover-timeout": "180000",
    "parallel-syncs": "1",
    "master-reboot-down-after-period": "0",
    "auth-user": "",
    "auth-pass": "",
    "notification-script": "",
    "client-reconfig-script": "",
}
# Valkey accepts both names, but saves the first (rewriteConfigSentinelOption in src/sentinel.c).
ALIASES = {"primary-reboot-down-after-period": "master-reboot-down-after-period"}
GLOBAL_DEFAULTS = {
    "announce-ip": "",
    "announce-port": "0",
    "announce-hostnames": "no",
    "resolve-hostnames": "no",
    "sentinel-user": "",
    "sentinel-pass": "",
}


@dataclass(frozen=True)
class SentinelConfig:
    """The content of a sentinel.conf."""

    # {server directive: arguments}
    settings: dict[str, list[str]] = field(default_factory=dict)
    # The global options, written as `sentinel NAME VALUE`.
    options: dict[str, str] = field(default_factory=dict)
    # {monitor name: {option: value}}, including the `address`, `port` and `quorum` of the monitor's first line.
    monitors: dict[str, dict[str, str]] = field(default_factory=dict)
    # The password hashes of the user `default`.
    passwords: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Monitor:
    """A monitor to add."""

    name: str
    address: str
    port: str
    quorum: int
    settings: dict[str, str] = field(repr=False)

    def __str__(self) -> str:
        return f"monitor {self.name} at {self.address} {self.port}, quorum {self.quorum}"


def supports_runtime_config_changes(version: str) -> bool:
    """Whether this Sentinel version can change its global options and passwords without a restart."""
    return _is_version_at_least(version, (6, 2))


def uses_bind_address_as_source_address(version: str) -> bool:
    """Whether this Sentinel version uses its first bind address as the source address of outgoing connections."""
    return not _is_version_at_least(version, (7, 0))


def version_logs_passwords(version: str) -> bool:
    """Whether this Sentinel version may log and publish the password when auth-pass is set (redis/redis#9652)."""
    return not _is_version_at_least(version, (7, 0))


def _is_version_at_least(version: str, first_series: versions.Version) -> bool:
    """A Sentinel that is not installed yet counts as recent."""
    return not version or versions.parse_series(version) >= first_series


def hash_password(password: str) -> str:
    """Return the SHA-256 hash of a password, as ACLs store it."""
    return hashlib.sha256(password.encode(errors="surrogateescape")).hexdigest()


def is_password_safe_without_quotes(password: str) -> bool:
    """Whether a password survives a rewrite of sentinel.conf, in which Sentinel does not quote it."""
    return bool(password) and not re.search(r"[\s\0\"']", password)


def _parse_lines(text: str) -> Iterator[tuple[str, list[str], str]]:
    """Yield (name, arguments, line) for each directive in sentinel.conf.

    For lines that start with `sentinel`, the name has two words, such as "sentinel monitor".
    """
    for name, args, line in configuration.parse_directives(text):
        args = line.split()[1:] if args is None else args
        if name == "sentinel" and args:
            yield f"sentinel {args[0].lower()}", args[1:], line
        else:
            yield name, args, line


def parse_config(text: str | None) -> SentinelConfig:
    settings: dict[str, list[str]] = {}
    options: dict[str, str] = {}
    monitors: dict[str, dict[str, str]] = {}
    digests = None
    for name, args, _line in _parse_lines(text or ""):
        option = name[len("sentinel ") :] if name.startswith("sentinel ") else None
        if option is None:
            settings[name] = args
            if name == "user" and args[:1] == ["default"]:
                digests = _extract_password_hashes(args[1:])
        elif option in GLOBAL_OPTIONS:
            options[option] = " ".join(args)
        elif option == "monitor" and len(args) == 4:
            monitors.setdefault(args[0], dict(DEFAULTS)).update(address=args[1], port=args[2], quorum=args[3])
        elif option not in STATE_OPTIONS and len(args) > 1:
            monitors.setdefault(args[0], dict(DEFAULTS))[ALIASES.get(option, option)] = " ".join(args[1:])
    if digests is None:
        required = " ".join(settings.get("requirepass", []))
        digests = [hash_password(required)] if required else []
    return SentinelConfig(settings, options, monitors, digests)


def get_primary(monitor: Mapping[str, str]) -> str:
    """Return the endpoint of the primary that a Sentinel monitors, or '' if the address or port is missing.

    `monitor` is a reply to SENTINEL MASTER, or a monitor parsed from sentinel.conf.
    """
    address, port = monitor.get("ip") or monitor.get("address"), str(monitor.get("port"))
    return Endpoint(address, int(port)).format_for_comparison() if address and port.isdigit() else ""


def _extract_password_hashes(rules: Iterable[str]) -> list[str]:
    return [rule[1:] if rule[0] == "#" else hash_password(rule[1:]) for rule in rules if rule[:1] in ("#", ">")]


def _is_login_line(name: str, args: list[str]) -> bool:
    is_user = name == "user" and args[:1] in (["default"], [ADMIN_USER])
    return is_user or name in ("requirepass", "sentinel sentinel-user", "sentinel sentinel-pass")


def select_login_lines(text: str) -> list[str]:
    """Return the lines of sentinel.conf that define the Sentinel's two logins and its login to other Sentinels."""
    return [line for name, args, line in _parse_lines(text) if _is_login_line(name, args)]


def adapt_to_version(text: str, version: str) -> str:
    """Return sentinel.conf adapted to a Redis version: unsupported options removed, and bind addresses reordered."""
    refused = [] if supports_runtime_config_changes(version) else [f"sentinel {option}" for option in SINCE_6_2]
    drop = {line for name, _args, line in _parse_lines(text) if name in refused}
    ordered = {}
    if uses_bind_address_as_source_address(version):
        announced = [args for name, args, _line in _parse_lines(text) if name == "sentinel announce-ip"]
        ordered = {
            line: " ".join([name, *_sort_bind_addresses(args, announced)])
            for name, args, line in _parse_lines(text)
            if name == "bind"
        }
    return "".join(ordered.get(line, line) + "\n" for line in configuration.split_lines(text) if line not in drop)


def is_same_setting(name: str, args: list[str], found: list[str] | None, version: str) -> bool:
    """Whether a sentinel.conf directive has the desired arguments. From Redis 7.0, `bind` order is ignored."""
    if name == "bind" and found and not uses_bind_address_as_source_address(version):
        return sorted(found) == sorted(args)
    # Sentinel saves the value from its command line, where an operator's ExecStart may have the equivalent `auto`.
    return found == args or (name, found) == ("supervised", ["auto"])


def _sort_bind_addresses(addresses: list[str], announced: list[list[str]]) -> list[str]:
    """Sort a Sentinel's bind addresses so that the announced address is first and loopback addresses are last.

    Some Sentinel versions use the first bind address as the source address of outgoing connections.
    """
    return sorted(addresses, key=lambda address: (is_loopback(address), [address] not in announced))


def format_monitor(monitor: Monitor, hooks: Mapping[str, str]) -> list[str]:
    """Return the sentinel.conf lines that define a new monitor."""
    lines = [f"sentinel monitor {monitor.name} {monitor.address} {monitor.port} {monitor.quorum}"]
    lines += [f"sentinel {option} {monitor.name} {value}" for option, value in monitor.settings.items()]
    return lines + [f"sentinel {option} {monitor.name} {path}" for option, path in hooks.items() if path]


def get_log_file(content: str) -> str:
    """Return the path of the log file, or "" if Sentinel logs to the journal."""
    return "".join(parse_config(content).settings.get("logfile", []))


def build_initial_config(content: str, monitors: Iterable[Monitor], hooks: Mapping[str, str]) -> str:
    """Return the complete sentinel.conf for a Sentinel that has never run."""
    lines = [line for monitor in monitors for line in format_monitor(monitor, hooks)]
    return content + "".join(line + "\n" for line in lines)


def update_config(text: str, content: str, deployments: Sequence[MonitoredDeployment], hooks: Mapping[str, str]) -> str:
    """Return an updated sentinel.conf: Cistern's new settings, followed by the state that Sentinel has saved.

    * text: the existing sentinel.conf
    * content: Cistern's new settings and logins, in sentinel.conf syntax
    * deployments: the monitored deployments; their servers' ports are updated after a switch to or from TLS
    * hooks: {Sentinel option: script path}, the notification and reconfiguration scripts for these deployments

    Write the result only while Sentinel is stopped, or Sentinel overwrites it.
    """
    names = {each.name: each.settings for each in deployments}
    current_endpoints = topology.map_other_endpoints([server for each in deployments for server in each.members])
    managed = {name for name, _args, _line in _parse_lines(content) if name != "user"} | {*TLS}
    kept, present = [], []
    for name, args, line in _parse_lines(text):
        hook = name[len("sentinel ") :] in HOOKS and args[:1] and args[0] in names
        if name.partition(" ")[2] in ("monitor", *MEMBER_OPTIONS):
            line = _replace_endpoint_in_config_line(name, args, line, current_endpoints)
        option, value = tls.MIGRATION_FAILOVER_TIMEOUT
        if name == f"sentinel {option}" and args[1] == value and args[0] in names:
            line = f"{name} {args[0]} {names[args[0]].get(option, DEFAULTS[option])}"
        if name not in managed and not hook and not _is_login_line(name, args):
            kept.append(line)
        if name == "sentinel monitor":
            present.append(args[0])
    added = [
        f"sentinel {option} {name} {path}"
        for name in present
        if name in names
        for option, path in hooks.items()
        if path
    ]
    # A member may have been listed under both of its ports.
    return content + "".join(line + "\n" for line in _omit_repeated_members(kept) + added)


def has_repeated_members(text: str) -> bool:
    """Whether sentinel.conf lists a member twice. Sentinel can write such a file, but does not start with it."""
    lines = configuration.split_lines(text)
    return _omit_repeated_members(lines) != lines


def _omit_repeated_members(lines: Iterable[str]) -> list[str]:
    """A peer is identified by its ID, and a replica by its endpoint (createSentinelRedisInstance in src/sentinel.c)."""
    first: dict[object, str] = {}
    for number, line in enumerate(lines):
        name, args, _line = next(_parse_lines(line), ("", [], ""))
        key: object = number
        if name == "sentinel known-sentinel" and len(args) == 4:
            key = (name, args[0], args[3])
        elif name in ("sentinel known-replica", "sentinel known-slave"):
            key = ("replica", *args)
        elif name == "sentinel monitor":
            key = (name, *args)
        first.setdefault(key, line)
    return list(first.values())


def _replace_endpoint_in_config_line(
    name: str, args: list[str], line: str, current_endpoints: Mapping[str, str]
) -> str:
    """Return a sentinel.conf line with the server's port updated after a switch between plaintext and TLS."""
    endpoint = current_endpoints.get(Endpoint(args[1], int(args[2])).format_for_comparison())
    return " ".join([name, args[0], *endpoint.split(), *args[3:]]) if endpoint else line


def mask_secrets(text: str) -> str:
    """Return the text with passwords hidden."""
    lines = []
    for line in configuration.split_lines(configuration.mask_secrets(text)):
        words = line.split()
        if len(words) > 2 and words[0].lower() == "sentinel" and words[1].lower() in secrets.SENTINEL:
            line = " ".join([*words[: 3 if words[1].lower() == "auth-pass" else 2], secrets.HIDDEN])
        lines.append(line)
    return "".join(line + "\n" for line in lines)
