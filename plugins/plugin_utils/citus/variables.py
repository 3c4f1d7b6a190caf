"""Validate one Citus node's variables beyond their types: names, ranges, addresses and pg_hba.conf rules. Pure."""

import ipaddress
import re

from ...module_utils.host.codes import add_context_to_message
from ..common import paths, repositories
from ..common.validation import format_variable_with_location, parse_integer_or_default, validate_certificate_names
from . import pgbouncer, schema

NAME = r"[a-z_][a-z0-9_]{0,62}"
PATTERNS = (
    ("postgresql_version", r"\d\d", 'a major version such as "17", in quotes'),
    ("citus_version", r"\d+\.\d+(\.\d+)?", 'a version such as "13.2" or "13.2.1", in quotes'),
    ("citus_cluster", r"[a-z0-9][a-z0-9_]*", "lowercase letters, digits and underscores"),
    ("citus_database", NAME, "lowercase letters, digits and underscores"),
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
    ("citus_pgbouncer_pool_size", 1, 10000),
    ("citus_max_client_connections", 1, 10000),
    ("citus_shard_move_timeout", 10, 7 * 86400),
    ("citus_certificate_days", 31, 3650),
    ("citus_rotate_grace_seconds", 0, 7 * 86400),
)
# Names reserved by PostgreSQL or pg_hba.conf.
RESERVED_NAMES = {
    "citus_user": ("postgres", "all", "public", "none"),
    "citus_database": ("postgres", "template0", "template1", "all", "sameuser", "samerole", "samegroup", "replication"),
}
# Patterns that are safe unquoted in pg_hba.conf: a list of roles or databases, and a client host name.
NAMES = r"""(?!@)[^\s#",]+(,(?!@)[^\s#",]+)*"""
HOST = r"(?![\d.]+$)[A-Za-z0-9._-]+"
REPOSITORY = ("uri", "suite", "components", "key")


def validate_variables(node, options):
    """Yield a message for each invalid variable of the node."""
    yield from _validate_string_variables(node)
    yield from _validate_numeric_ranges(node)
    yield from validate_certificate_names(node, "citus_certificate_names")
    yield from _validate_client_networks(node)
    yield from _validate_writable_paths(node)
    yield from _validate_hba(node)
    yield from pgbouncer.validate_variables(node, options)
    yield from _validate_apt_repositories(node, options)
    yield from _validate_versions(node, options)


def _validate_string_variables(node):
    for name, pattern, problem in PATTERNS:
        value = node.values.get(name)
        if isinstance(value, str) and not re.fullmatch(pattern, value):
            yield f"[VAR_INVALID_FORMAT] {format_variable_with_location(node, name)}: must be {problem}, not '{value}'"
    if node.values.get("citus_cluster") == "main":
        label = format_variable_with_location(node, "citus_cluster")
        yield (
            f"[CITUS_NAME_RESERVED] {label}: main is the Debian package's default cluster, which Cistern does not "
            "manage; choose another name"
        )
    for name, reserved in RESERVED_NAMES.items():
        value = node.values.get(name)
        if value in reserved or (name == "citus_user" and str(value).startswith("pg_")):
            yield (
                f"[CITUS_NAME_RESERVED] {format_variable_with_location(node, name)}: "
                f"{value} is reserved by PostgreSQL; choose another name"
            )


def _validate_numeric_ranges(node):
    for name, low, high in RANGES:
        number = parse_integer_or_default(node.values.get(name), low)
        if not low <= number <= high:
            yield (
                f"[VAR_OUT_OF_RANGE] {format_variable_with_location(node, name)}: must be from {low} to {high}, "
                f"not {number}"
            )
    if node.values.get("citus_bind") == []:
        yield f"[VAR_EMPTY] {format_variable_with_location(node, 'citus_bind')}: is empty; add at least one address"


def is_private_directory(path):
    """Whether PostgreSQL's sandbox hides an absolute path, or has its own directory there."""
    hidden = {*paths.HIDDEN_DIRECTORIES} - {"/home"}
    return any(paths.is_within_directory(paths.normalize_path(path), each) for each in hidden)


def _validate_writable_paths(node):
    listed = node.values.get("citus_writable_paths")
    values = [("citus_writable_paths", path) for path in (listed if isinstance(listed, list) else ())]
    for name, path in [*values, ("citus_data_dir", node.values.get("citus_data_dir"))]:
        label = format_variable_with_location(node, name)
        if (name, path) in values and not re.fullmatch(r"/[^\x00-\x1f]*", str(path)):
            yield f"[VAR_INVALID_FORMAT] {label}: must contain absolute paths, not {path!r}"
        elif isinstance(path, str) and (is_private_directory(path) or paths.normalize_path(path) in ("/", "/home")):
            yield (
                f"[CITUS_PATH_OUTSIDE_SANDBOX] {label}: PostgreSQL's systemd sandbox cannot allow {path}. Use another "
                "directory, for example below /srv"
            )


def _validate_client_networks(node):
    networks = node.values.get("citus_client_networks")
    for network in networks if isinstance(networks, list) else ():
        problem = validate_network(network)
        if problem:
            yield add_context_to_message(format_variable_with_location(node, "citus_client_networks"), problem)


def validate_network(text):
    """Return the error for an invalid CIDR network, or None. pg_hba.conf cannot parse an address without a mask."""
    try:
        network = ipaddress.ip_interface(text).network if isinstance(text, str) else None
    except ValueError:
        network = None
    if network and "/" in text and network.network_address == ipaddress.ip_interface(text).ip:
        return None
    return (
        f"[VAR_INVALID_NETWORK] {text!r} is not a network in CIDR notation; use {network or 'one such as 192.0.2.0/24'}"
    )


def _validate_hba(node):
    """Yield the errors in citus_hba that type validation does not catch."""
    rules = node.values.get("citus_hba")
    for rule in rules if isinstance(rules, list) else ():
        for problem in _validate_hba_rule(rule) if isinstance(rule, dict) else ():
            yield add_context_to_message(format_variable_with_location(node, "citus_hba"), problem)


def _validate_hba_rule(rule):
    kind, address = rule.get("type", "hostssl"), rule.get("address")
    if kind == "local" and address is not None:
        yield (
            "[CITUS_HBA_LOCAL_WITH_ADDRESS] a pg_hba rule of type `local` cannot have an address; remove `address`, "
            "or set `type: hostssl`"
        )
    if kind != "local" and address is None and "user" in rule:
        yield (f"[CITUS_HBA_ADDRESS_MISSING] the rule for {rule['user']} has no address; add the client network")
    if kind != "local" and isinstance(address, str) and not re.fullmatch(HOST, address) and validate_network(address):
        yield add_context_to_message("address", validate_network(address))
    if kind != "local" and rule.get("method") == "peer":
        yield (
            "[CITUS_HBA_PEER_NOT_LOCAL] method `peer` works only for local connections; set `type: local`, or use "
            "another method"
        )
    if kind != "hostssl" and rule.get("method") == "cert":
        yield "[CITUS_HBA_CERT_WITHOUT_TLS] method `cert` requires TLS; set `type: hostssl`"
    for key in ("database", "user"):
        if not re.fullmatch(NAMES, str(rule.get(key, "all"))):
            remedy = "separate them with commas, without spaces, quotes, # or @"
            yield f"[CITUS_HBA_NAMES_INVALID] {key}: {rule[key]!r} is not a valid list of names; {remedy}"
    options = str(rule.get("options", ""))
    if "\n" in options or options.count('"') % 2:
        yield "[CITUS_HBA_OPTIONS_INVALID] options: must be on one line and have balanced quotes"


def _validate_apt_repositories(node, options):
    for variable in ("postgresql_apt_repository", "citus_apt_repository"):
        is_citus = variable == "citus_apt_repository"
        wanted = is_citus or node.get("postgresql_package_source", options) == "repository"
        repository = node.get(variable, options)
        yield from repositories.validate_key(format_variable_with_location(node, variable), repository)
        if not isinstance(repository, dict) or (is_citus and repositories.is_key_override(repository)):
            continue
        if wanted and (repository or not is_citus):
            missing = [key for key in REPOSITORY if not repository.get(key)]
            if missing:
                where = "" if is_citus else " when postgresql_package_source is repository"
                yield (
                    f"[VAR_MISSING_KEY] {format_variable_with_location(node, variable)}: "
                    f"needs a value for {', '.join(missing)}{where}"
                )


def _validate_versions(node, options):
    citus, postgresql = (node.get(name, options) for name in ("citus_version", "postgresql_version"))
    if not (isinstance(citus, str) and isinstance(postgresql, str) and re.match(r"\d+\.\d+", citus)):
        return
    supported = schema.list_supported_postgresql_versions(citus)
    if supported and postgresql not in supported:
        others = [
            series
            for series in ("12.1", "13.2", "14.0")
            if postgresql in schema.list_supported_postgresql_versions(series)
        ]
        alternative = f", or use citus_version {' or '.join(others)}" if others else ""
        problem = f"Citus {citus} supports PostgreSQL {', '.join(supported)}, not {postgresql}"
        yield (
            f"[CITUS_POSTGRESQL_UNSUPPORTED] {format_variable_with_location(node, 'postgresql_version')}: {problem}; "
            f"use a supported PostgreSQL version{alternative}"
        )
