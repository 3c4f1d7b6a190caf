"""Validate the inventory of a Citus cluster, for each node and across nodes. Pure.

Each error names the variable, its location, the problem and the remedy.
"""

import itertools
import re

from ...module_utils.citus.tables import validate as citus_tables
from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.endpoint import convert_to_connect_address, is_loopback, normalize_host_name
from ...module_utils.host.formatting import format_spelling_hint, is_misspelling
from ..common import certificates, external_certificates
from ..common import validation as variables
from ..common.paths import normalize_path
from ..common.validation import format_variable_with_location, parse_integer_or_default
from . import backup, catalog, groups, schema
from . import variables as citus_variables
from .node import LAYERS

# {setting that Cistern manages: remedy}
MANAGED_SETTINGS = {
    "port": "set citus_port instead",
    "listen_addresses": "set citus_bind instead",
    "data_directory": "set citus_data_dir instead",
    "hba_file": "remove it, and add rules to citus_hba",
    "ident_file": "remove it",
    "ssl": "remove it, because TLS is always enabled",
    "ssl_ca_file": "set citus_ca_dir instead",
    "ssl_cert_file": "remove it, because the cluster's CA issues the certificates",
    "ssl_key_file": "remove it, because the cluster's CA issues the certificates",
    "password_encryption": "remove it, because passwords always use SCRAM",
    "wal_level": "remove it, because shard moves need logical replication",
    "output_plugin_libraries": "remove it, because it depends on the server version",
    "citus.node_conninfo": "remove it, because nodes authenticate with certificates",
    "citus.local_hostname": "set citus_address instead",
}
# WAL archiving settings, which Cistern manages if citus_backup is set.
ARCHIVE_SETTINGS = ("archive_mode", "archive_command", "archive_library")
# Variables that must have the same value on all nodes.
SHARED = (
    "postgresql_version",
    "citus_version",
    "citus_database",
    "citus_user",
    "citus_password",
    "citus_users",
    "citus_extensions",
    "citus_tables",
    "citus_ca_dir",
    "citus_ca_certificate",
    "citus_ca_key",
    "citus_max_client_connections",
    "citus_backup",
    "citus_ha",
    "citus_etcd_endpoints",
    "citus_patroni_scope",
    "citus_patroni_config",
)


def validate_inventory(nodes, options, known, etcd_hosts=()):
    """Validate the Citus inventory and return (errors, warnings). A message shared by several hosts appears once.

    `options` is the role's argument spec. `known` is {Citus setting: {since, until}}: the Citus versions that added and
    removed each setting. `etcd_hosts` is the group citus_etcd.
    """
    errors: dict = {}
    warnings: dict = {}
    for node in nodes:
        for text in [
            *variables.validate_variables(node, options, home="group_vars/citus"),
            *variables.validate_password(node, "citus_password"),
            *citus_variables.validate_variables(node, options),
            *_validate_postgresql_settings(node, options, known),
            *backup.validate_backup(node, node.get_data_dir(options)),
            *catalog.validate_users_and_extensions(node, options),
            *_validate_tables(node),
            *_validate_certificate(node),
        ]:
            (warnings if isinstance(text, variables.Unverified) else errors).setdefault(text, []).append(node.name)
    for text, names in [
        *_validate_topology(nodes, options),
        *_validate_cluster_wide_variables(nodes, options),
        *_find_conflicts_between_nodes(nodes, options),
        *(groups.validate_high_availability(nodes, options, etcd_hosts) if _has_ha(nodes) else ()),
    ]:
        errors.setdefault(text, []).extend(names)
    for text, names in _find_inventory_warnings(nodes):
        warnings.setdefault(text, []).extend(names)
    return _append_host_names_to_messages(errors, len(nodes)), _append_host_names_to_messages(warnings, len(nodes))


def _has_ha(nodes):
    return bool(nodes) and all(node.has_ha() for node in nodes)


def check_nodes_share_serial_batch(hosts, variables):
    """Return an error if the play's `serial` keyword splits the Citus nodes in `hosts` into several batches."""
    active, batch = {*variables["ansible_play_hosts"]}, {*variables["ansible_play_batch"]}
    others = [host for host in hosts if host in active and host not in batch]
    if not others or batch.isdisjoint(hosts):
        return []
    return [
        f"[PLAY_SERIAL_UNSUPPORTED] serial: this play keyword separates {', '.join(others)} from the other Citus "
        "nodes, and the role must configure them together. Remove `serial`; the role already restarts one node at a "
        "time"
    ]


def _append_host_names_to_messages(found, node_count):
    return [
        str(text) if len(set(names)) == node_count > 1 or not names else f"{text} [{', '.join(dict.fromkeys(names))}]"
        for text, names in found.items()
    ]


def _validate_tables(node):
    tables = node.values.get("citus_tables")
    for text in citus_tables.validate_tables(tables) if isinstance(tables, dict) else ():
        yield add_context_to_message(format_variable_with_location(node, "citus_tables"), text)


def _validate_certificate(node):
    """Yield the errors in the Citus CA, and in the node's certificate if an external CA issued it."""
    errors = list(
        external_certificates.find_certificate_errors(
            node.authority, node.name, str(node.get_address()), "citus", node.values, is_shown=True
        )
    )
    yield from errors
    text = external_certificates.read_certificate(node.authority, node.name)
    name = external_certificates.parse_common_name(text) if text and not errors else None
    if name == "":
        yield (
            f"[CITUS_CERT_NO_COMMON_NAME] citus_ca_dir: the certificate of {node.name} has no common name; reissue "
            "the certificate with a common name"
        )
    elif name and name not in _list_certificate_names(node):
        yield (
            f"[CITUS_CERT_NAME_NOT_LISTED] citus_certificate_names: lacks {name}, the common name in the certificate "
            f"of {node.name}; add it"
        )


def _list_certificate_names(node):
    return [node.name, str(node.get_address()), *(node.values.get("citus_certificate_names") or [])]


def list_external_certificate_common_names(nodes):
    """Return the common names of the nodes' externally issued certificates, or []. Every node must accept them."""
    directories = {node.authority for node in nodes}
    others = [external_certificates.read_certificate(node.authority, node.name) for node in nodes] + [
        *map(certificates.read_trusted_cas, directories)
    ]
    return sorted({name for node in nodes for name in _list_certificate_names(node)}) if any(others) else []


def _validate_postgresql_settings(node, options, known):
    version = node.get("citus_version", options)
    for layer in LAYERS:
        values = node.values.get(layer)
        for key, value in values.items() if isinstance(values, dict) else ():
            problem = _validate_postgresql_setting(key, value, known, version)
            if key in ARCHIVE_SETTINGS and node.values.get(backup.NAME):
                problem = (
                    f"[CITUS_SETTING_MANAGED_BY_BACKUP] this setting is managed by Cistern when {backup.NAME} is "
                    "set; remove the setting, or disable the backups"
                )
            if problem:
                where = format_variable_with_location(node, (layer, key), f"{key} in {layer}")
                # Keep the type, which may be Unverified.
                yield type(problem)(add_context_to_message(where, problem))


def _validate_postgresql_setting(key, value, known, version):
    """Return the error for one PostgreSQL or Citus setting, or None.

    This checks the name and the basic form of the value. PostgreSQL itself checks the value fully on the host.
    """
    if key in MANAGED_SETTINGS:
        return f"[CITUS_SETTING_MANAGED] this setting is managed by Cistern; {MANAGED_SETTINGS[key]}"
    if not re.fullmatch(r"[a-z_][a-z_0-9]*(\.[a-z_][a-z_0-9]*)?", str(key)):
        lowercase = str(key).lower()
        return (
            "[CITUS_SETTING_NAME_INVALID] is not a valid setting "
            f"name{f'; use {lowercase}' if lowercase != str(key) else ''}"
        )
    rule = known.get(key, {})
    is_described = schema.extract_major_minor_version(str(version)) in schema.SERIES_WITH_KNOWN_SETTINGS
    if isinstance(version, str) and re.match(r"\d+\.\d+", version):
        if is_described and _parse_major_minor_version(version) < _parse_major_minor_version(rule.get("since", "0.0")):
            return f"[CITUS_SETTING_TOO_NEW] requires Citus {rule['since']}, but citus_version is {version}"
        if "until" in rule and _parse_major_minor_version(version) >= _parse_major_minor_version(rule["until"]):
            return f"[CITUS_SETTING_REMOVED] was removed in Citus {rule['until']}, and citus_version is {version}"
    if key == "ssl_ciphers" and isinstance(value, str) and not _has_usable_cipher(value):
        return (
            "[TLS_CIPHERS_UNUSABLE] matches no cipher, so the server would not start; list them with `openssl ciphers`"
        )
    if key == "shared_preload_libraries":
        libraries = value if isinstance(value, list) else [part.strip() for part in str(value).split(",")]
        if not libraries or libraries[0] != "citus":
            return "[CITUS_PRELOAD_NOT_FIRST] must start with citus, which has to be loaded first; use [citus, ...]"
    parts = value if isinstance(value, list) else [value]
    if value is not None and not all(isinstance(part, (str, int, float)) and "\n" not in str(part) for part in parts):
        return "[CITUS_SETTING_VALUE_INVALID] must be a plain value or a list of them, on one line"
    if key.startswith(("citus.", "columnar.")) and key not in known:
        text = f"[CITUS_SETTING_UNKNOWN] is not a known Citus setting{format_spelling_hint(key, known)}"
        if is_described or is_misspelling(key, known):
            return text
        return variables.Unverified(f"{text} (PostgreSQL ignores it unless Citus {version} has it)")
    return None


def _has_usable_cipher(text):
    """Whether an OpenSSL cipher list matches at least one cipher. Validation with `postgres -C` does not check this."""
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).set_ciphers(text)
    except ssl.SSLError:
        return False
    return True


def _parse_major_minor_version(version):
    return [int(part) for part in version.split(".")[:2]]


def _validate_topology(nodes, options):
    coordinators = [node.name for node in nodes if node.coordinates]
    if not coordinators:
        yield (
            "[CITUS_COORDINATOR_MISSING] citus_coordinator: the group has no host. Add one node to it, or name your "
            "own group with cistern_groups: {citus_coordinator: GROUP}",
            [],
        )
    if len(coordinators) > 1 and not _has_ha(nodes):
        yield (
            f"[CITUS_MULTIPLE_COORDINATORS] citus_coordinator: the group has {len(coordinators)} hosts, but must have "
            "exactly one. For a standby coordinator, set citus_ha: true",
            coordinators,
        )
    has_coordinator = any(node.coordinates and node.get("citus_node_state", options) != "absent" for node in nodes)
    for node in nodes:
        if node.coordinates and not has_coordinator:
            problem = "the coordinator cannot be absent; to remove the whole cluster, run playbooks/citus_remove.yml"
            yield (
                f"[CITUS_COORDINATOR_NOT_REMOVABLE] {format_variable_with_location(node, 'citus_node_state')}: "
                f"{problem}",
                [node.name],
            )
        if len(nodes) > 1 and is_loopback(convert_to_connect_address(node.get_address())):
            problem = f"other nodes cannot reach {node.get_address()}; set the host's network address"
            yield (
                f"[CITUS_ADDRESS_IS_LOOPBACK] {format_variable_with_location(node, 'citus_address')}: {problem}",
                [node.name],
            )


def _validate_cluster_wide_variables(nodes, options):
    for name in SHARED:
        values: dict = {}
        for node in nodes:
            # The default CA directory depends on the inventory source of the host.
            value = (name == "citus_ca_dir" and node.authority) or node.get(name, options)
            # Missing values are reported separately.
            if value is not None and name not in node.broken:
                values.setdefault(str(value), []).append(node.name)
        if len(values) > 1:
            others = [host for hosts in list(values.values())[1:] for host in hosts]
            yield (
                f"[VAR_DIFFERS_BETWEEN_HOSTS] {name}: differs between the nodes of the cluster; set it once in "
                "group_vars/citus",
                others,
            )


def _find_conflicts_between_nodes(nodes, options):
    for one, other in itertools.combinations(nodes, 2):
        names, port = [one.name, other.name], parse_integer_or_default(one.get("citus_port", options), 0)
        is_same_machine = one.machine == other.machine
        if port == parse_integer_or_default(other.get("citus_port", options), 0):
            if normalize_host_name(one.get_address()) == normalize_host_name(other.get_address()):
                yield (
                    f"[CITUS_ENDPOINT_DUPLICATE] citus_port: two nodes use {one.get_address()} port {port}; change "
                    "the port of one node",
                    names,
                )
            elif is_same_machine:
                # They share the socket directory, even if they listen on different addresses.
                yield (
                    f"[CITUS_PORT_DUPLICATE] citus_port: two nodes on one machine use port {port}; change the port of "
                    "one node",
                    names,
                )
        api_ports = {str(node.get("citus_patroni_port", options)) for node in (one, other)}
        if is_same_machine and _has_ha(nodes) and len(api_ports) == 1:
            yield (
                "[CITUS_PORT_DUPLICATE] citus_patroni_port: two nodes on one machine use the same port; change one",
                names,
            )
        if is_same_machine and one.get("citus_cluster", options) == other.get("citus_cluster", options):
            yield (
                "[CITUS_CLUSTER_NAME_DUPLICATE] citus_cluster: two nodes on one machine have the same cluster name; "
                "rename one",
                names,
            )
        elif is_same_machine and normalize_path(one.get_data_dir(options)) == normalize_path(
            other.get_data_dir(options)
        ):
            problem = "two nodes on one machine use the same directory; change one of them"
            yield (
                f"[CITUS_DATA_DIR_DUPLICATE] {format_variable_with_location(other, 'citus_data_dir')}: {problem}",
                names,
            )


def _find_inventory_warnings(nodes):
    if len(nodes) > 1:
        for node in nodes:
            others = [each.name for each in nodes if each.machine == node.machine and each is not node]
            if others:
                yield (
                    "[CITUS_NODES_SHARE_MACHINE] nodes on the same machine share its memory and fail together",
                    [node.name],
                )
    if nodes and backup.is_local_repository(nodes[0].values.get(backup.NAME)):
        path = nodes[0].values[backup.NAME]["repository"].get("path")
        text = (
            f"[BACKUP_REPOSITORY_LOCAL] {backup.NAME}: {path} is a local directory on each node, unless it is a "
            "network mount; "
        )
        if path:
            yield text + "losing a machine would also lose its backups", []
        if path and nodes[0].has_ha():
            yield (
                f"[BACKUP_REPOSITORY_NOT_SHARED] {backup.NAME}: with citus_ha, {path} must be the same network "
                "mount on all nodes. Otherwise, a failover separates the backups from their WAL",
                [],
            )
    for directory in {node.authority for node in nodes}:
        unused = external_certificates.find_unused_certificates(directory, [node.name for node in nodes], "citus")
        is_default, certificate = "citus_ca_dir" not in nodes[0].values, nodes[0].values.get("citus_ca_certificate")
        risks = certificates.find_ca_warnings(directory, "citus_ca_dir", is_default, str(certificate or ""))
        yield from ((text, []) for text in [*risks, *unused])
    if not any(node.values.get("citus_client_networks") for node in nodes):
        yield (
            "[CITUS_CLIENTS_EMPTY] citus_client_networks: is empty, so no application can connect over the "
            "network; add the "
            "networks of your clients",
            [],
        )
