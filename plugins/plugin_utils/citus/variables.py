"""Validate one Citus node's variables beyond their types: names, ranges, addresses and pg_hba.conf rules. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator

from ...module_utils.host.findings import Finding
from ..ansible_compat import Variables
from ..common import paths, repositories
from ..common.validation import parse_integer_or_default, validate_certificate_names
from .spec import Node, format_series

NAME = r"[a-z_][a-z0-9_]{0,62}"
PATTERNS = (
    ("postgresql_version", r"\d\d", 'a major version such as "17", in quotes'),
    ("citus_version", r"(\d+\.\d+(\.\d+)?)?", 'a version such as "13.2" or "13.2.1", in quotes'),
    ("citus_instance", r"[a-z0-9][a-z0-9_]*", "lowercase letters, digits and underscores"),
    ("citus_database", NAME, "lowercase letters, digits and underscores"),
    ("citus_locale", r"(C|[a-z]{2,3}_[A-Z]{2})\.UTF-8(@[a-z]+)?", "a UTF-8 locale such as en_US.UTF-8"),
    ("citus_user", NAME, "lowercase letters, digits and underscores"),
    ("citus_patroni_scope", r"[A-Za-z0-9_-]+", "letters, digits, hyphens and underscores"),
    ("citus_address", r"[A-Za-z0-9._:-]+", "an address or a host name"),
    ("citus_data_dir", r"/[^\n]*", "an absolute path"),
    ("citus_ca_dir", r"/[^\n]*", 'an absolute path, such as "{{ inventory_dir }}/.ca"'),
)
RANGES = (
    ("citus_port", 1, 65535),
    ("citus_patroni_port", 1024, 65535),
    ("citus_pgbouncer_port", 1024, 65535),
    ("citus_pgbouncer_pool_size", 0, 10000),
    ("citus_max_client_connections", 1, 10000),
    ("citus_shard_move_timeout", 10, 7 * 86400),
    ("citus_certificate_days", 31, 36500),
    ("citus_rotate_grace_seconds", 0, 7 * 86400),
)
# Names reserved by PostgreSQL or pg_hba.conf.
RESERVED_USERS = ("postgres", "all", "public", "none")
RESERVED_DATABASES = ("postgres", "template0", "template1", "all", "sameuser", "samerole", "samegroup", "replication")
# Patterns that are safe unquoted in pg_hba.conf: a list of roles or databases, and a client host name.
NAMES = r"""(?!@)[^\s#",]+(,(?!@)[^\s#",]+)*"""
HOST = r"(?![\d.]+$)[A-Za-z0-9._-]+"
REPOSITORY = ("uri", "suite", "components", "key")
# PostgreSQL versions that each Citus series supports (from its configure.ac). For other series, which may support more,
# the package repository decides.
SUPPORTED_POSTGRESQL = {
    "12.0": range(14, 16),
    "12.1": range(14, 17),
    **dict.fromkeys(("13.0", "13.1", "13.2", "13.3", "13.4", "13.5", "13.6"), range(15, 18)),
    **dict.fromkeys(("14.0", "14.1", "14.2", "14.3", "14.4"), range(16, 19)),
    "15.0": range(17, 20),
}


def validate_variables(node: Node) -> Iterator[Finding]:
    """Yield an error for each invalid variable of the node."""
    yield from _validate_string_variables(node)
    yield from _validate_numeric_ranges(node)
    yield from validate_certificate_names(node.declared, "citus_certificate_names")
    for problem in filter(None, map(validate_network, node.declared.values.get("citus_client_networks") or [])):
        yield problem.about(node.declared.locate("citus_client_networks"))
    if node.rotate_certificates not in ("", node.database):
        yield Finding(
            "TLS_ROTATION_TARGET_UNKNOWN",
            f"{node.rotate_certificates} is not the database of the Citus cluster",
            f"Rerun with -e citus_rotate_certificates={node.database}",
            "citus_rotate_certificates",
        )
    yield from _validate_writable_paths(node)
    for rule in node.declared.values.get("citus_hba") or []:
        for problem in _validate_hba_rule(rule) if isinstance(rule, dict) else ():
            yield problem.about(node.declared.locate("citus_hba"))
    yield from _validate_pgbouncer(node)
    yield from _validate_apt_repositories(node)
    yield from _validate_versions(node)


def _validate_string_variables(node: Node) -> Iterator[Finding]:
    locate = node.declared.locate
    for name, pattern, expected in PATTERNS:
        value = node.declared.values.get(name)
        if isinstance(value, str) and not re.fullmatch(pattern, value):
            yield Finding("VAR_INVALID_FORMAT", f"must be {expected}, not '{value}'", subject=locate(name))
    if node.cluster == "main":
        problem = "main is the Debian package's default cluster, which Cistern does not manage"
        yield Finding("CITUS_NAME_RESERVED", problem, "Choose another name", locate("citus_instance"))
    reserved = {
        "citus_user": node.user in RESERVED_USERS or node.user.startswith("pg_"),
        "citus_database": node.database in RESERVED_DATABASES,
    }
    for name, value in (("citus_user", node.user), ("citus_database", node.database)):
        if reserved[name]:
            problem = f"{value} is reserved by PostgreSQL"
            yield Finding("CITUS_NAME_RESERVED", problem, "Choose another name", locate(name))


def _validate_numeric_ranges(node: Node) -> Iterator[Finding]:
    for name, low, high in RANGES:
        number = parse_integer_or_default(node.declared.values.get(name), low)
        if not low <= number <= high:
            problem = f"must be from {low} to {high}, not {number}"
            yield Finding("VAR_OUT_OF_RANGE", problem, subject=node.declared.locate(name))
    if node.declared.values.get("citus_bind") == []:
        yield Finding("VAR_EMPTY", "is empty", "Add at least one address", node.declared.locate("citus_bind"))


def is_private_directory(path: str) -> bool:
    """Whether PostgreSQL's sandbox hides an absolute path, or has its own directory there."""
    hidden = {*paths.HIDDEN_DIRECTORIES} - {"/home"}
    return any(paths.is_within_directory(paths.normalize_path(path), each) for each in hidden)


def _validate_writable_paths(node: Node) -> Iterator[Finding]:
    listed = [("citus_writable_paths", path) for path in node.writable_paths]
    for name, path in [*listed, ("citus_data_dir", node.data_dir)]:
        label = node.declared.locate(name)
        if (name, path) in listed and not re.fullmatch(r"/[^\x00-\x1f]*", path):
            yield Finding("VAR_INVALID_FORMAT", f"must contain absolute paths, not {path!r}", subject=label)
        elif is_private_directory(path) or paths.normalize_path(path) in ("/", "/home"):
            yield Finding(
                "CITUS_PATH_OUTSIDE_SANDBOX",
                f"PostgreSQL's systemd sandbox cannot allow {path}",
                "Use another directory, for example below /srv",
                label,
            )


def validate_network(text: object) -> Finding | None:
    """Return the error for an invalid CIDR network. pg_hba.conf cannot parse an address without a mask."""
    try:
        interface = ipaddress.ip_interface(text) if isinstance(text, str) else None
    except ValueError:
        interface = None
    if interface and "/" in str(text) and interface.network.network_address == interface.ip:
        return None
    example = interface.network if interface else "one such as 192.0.2.0/24"
    return Finding("VAR_INVALID_NETWORK", f"{text!r} is not a network in CIDR notation", f"Use {example}")


def _validate_hba_rule(rule: Variables) -> Iterator[Finding]:
    """Yield the errors in an entry of citus_hba, which may also have errors that type validation reports."""
    kind, address = rule.get("type", "hostssl"), rule.get("address")
    if kind == "local" and address is not None:
        yield Finding(
            "CITUS_HBA_LOCAL_WITH_ADDRESS",
            "a pg_hba rule of type `local` cannot have an address",
            "Remove `address`, or set `type: hostssl`",
        )
    if kind != "local" and address is None and "user" in rule:
        problem = f"the rule for {rule['user']} has no address"
        yield Finding("CITUS_HBA_ADDRESS_MISSING", problem, "Add the client network")
    is_network = kind != "local" and isinstance(address, str) and not re.fullmatch(HOST, address)
    if is_network and (error := validate_network(address)):
        yield error.about("address")
    if kind != "local" and rule.get("method") == "peer":
        yield Finding(
            "CITUS_HBA_PEER_NOT_LOCAL",
            "method `peer` works only for local connections",
            "Set `type: local`, or use another method",
        )
    if kind != "hostssl" and rule.get("method") == "cert":
        yield Finding("CITUS_HBA_CERT_WITHOUT_TLS", "method `cert` requires TLS", "Set `type: hostssl`")
    for key in ("database", "user"):
        if not re.fullmatch(NAMES, str(rule.get(key, "all"))):
            remedy = "Separate them with commas, without spaces, quotes, # or @"
            yield Finding("CITUS_HBA_NAMES_INVALID", f"{rule[key]!r} is not a valid list of names", remedy, key)
    options = str(rule.get("options", ""))
    if "\n" in options or options.count('"') % 2:
        yield Finding("CITUS_HBA_OPTIONS_INVALID", "must be on one line and have balanced quotes", subject="options")


def _validate_pgbouncer(node: Node) -> Iterator[Finding]:
    """Yield an error for each variable that is incompatible with running PgBouncer on the node."""
    if not node.pgbouncer:
        return
    locate = node.declared.locate
    for name, port in (("citus_port", node.port), ("citus_patroni_port", node.patroni and node.patroni.port)):
        if port == node.pgbouncer.port:
            problem = f"{port} is also the value of {name}"
            yield Finding("CITUS_PORT_DUPLICATE", problem, "Choose another port", locate("citus_pgbouncer_port"))
    capacity, total = node.pgbouncer.capacity, node.pgbouncer.settings.get("max_db_connections")
    for subject, size in (
        (locate("citus_pgbouncer_pool_size"), node.pgbouncer.pool_size),
        (locate("citus_pgbouncer_config", "max_db_connections"), parse_integer_or_default(total, 0)),
    ):
        if capacity > 0 and not 0 < size <= capacity:
            yield Finding(
                "CITUS_PGBOUNCER_POOL_TOO_LARGE",
                f"allows {size or 'unlimited'} connections, but only {capacity} fit below citus.max_client_connections "
                "beside the sessions for monitoring, backups and failover",
                "Lower or remove it, or raise citus_max_client_connections",
                subject,
            )
    if not node.client_networks:
        problem = "is empty, so PgBouncer would reject all clients"
        yield Finding("VAR_EMPTY", problem, "Add the application's network", locate("citus_client_networks"))
    if node.database == "pgbouncer":
        problem = "pgbouncer is the name of PgBouncer's admin console"
        yield Finding("CITUS_NAME_RESERVED", problem, "Choose another name", locate("citus_database"))
    for rule in node.hba:
        if {"all", *node.application_roles} & {*rule.user.split(",")} and (
            rule.method != "scram-sha-256" or rule.options
        ):
            yield Finding(
                "CITUS_PGBOUNCER_HBA_CONFLICT",
                f"the rule for {rule.user} would not apply to PgBouncer's clients",
                "Remove the rule and restrict clients with citus_client_networks instead, or disable citus_pgbouncer",
                locate("citus_hba"),
            )


def _validate_apt_repositories(node: Node) -> Iterator[Finding]:
    for variable in node.apt_repositories:
        repository, label = node.declared.values.get(variable) or {}, node.declared.locate(variable)
        yield from repositories.validate_key(label, repository)
        if variable == "citus_apt_repository":
            is_needed, condition = bool(repository) and not repositories.overrides_only_signing_key(repository), ""
        else:
            is_needed = node.postgresql_package_source == "repository"
            condition = " when postgresql_package_source is repository"
        if is_needed and (missing := [key for key in REPOSITORY if not repository.get(key)]):
            yield Finding("VAR_MISSING_KEY", f"needs a value for {', '.join(missing)}{condition}", subject=label)


def list_supported_postgresql_versions(citus: str) -> list[str] | None:
    """Return the PostgreSQL major versions that a Citus version supports, or None if unknown."""
    found = SUPPORTED_POSTGRESQL.get(format_series(citus))
    return [str(major) for major in found] if found else None


def _validate_versions(node: Node) -> Iterator[Finding]:
    citus, postgresql = node.citus_version, node.postgresql_version
    supported = list_supported_postgresql_versions(citus)
    if supported and postgresql not in supported:
        newest = {series.partition(".")[0]: series for series in SUPPORTED_POSTGRESQL}.values()
        others = [each for each in newest if postgresql in map(str, SUPPORTED_POSTGRESQL[each])]
        alternative = f", or use citus_version {' or '.join(others)}" if others else ""
        yield Finding(
            "CITUS_POSTGRESQL_UNSUPPORTED",
            f"Citus {citus} supports PostgreSQL {', '.join(supported)}, not {postgresql}",
            f"Use a supported PostgreSQL version{alternative}",
            node.declared.locate("postgresql_version"),
        )
