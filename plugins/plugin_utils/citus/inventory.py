"""What is wrong with the inventory of a Citus cluster: each node for itself, and all of them together. Pure.

Each error is a sentence: which variable, where it was written, what is wrong, what to write.
"""

import itertools
import re

from ansible_collections.cistern.core.plugins.module_utils.citus.tables import validate as citus_tables
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import connectable, is_loopback, name_key
from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean
from ansible_collections.cistern.core.plugins.plugin_utils.citus import backup as citus_backup
from ansible_collections.cistern.core.plugins.plugin_utils.citus import variables as citus_variables
from ansible_collections.cistern.core.plugins.plugin_utils.citus.node import LAYERS
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates, issued
from ansible_collections.cistern.core.plugins.plugin_utils.common import validation as variables
from ansible_collections.cistern.core.plugins.plugin_utils.common.paths import normal
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer, label_of

# Settings that the toolkit computes, with what to write instead.
COMPUTED = {
    "port": "write citus_port",
    "listen_addresses": "write citus_bind",
    "data_directory": "write citus_data_dir",
    "hba_file": "leave it out, and write citus_hba",
    "ident_file": "leave it out",
    "ssl": "leave it out, nodes and application use TLS",
    "ssl_ca_file": "write citus_ca_dir",
    "ssl_cert_file": "leave it out, the CA of the nodes gives certificates",
    "ssl_key_file": "leave it out, the CA of the nodes gives certificates",
    "password_encryption": "leave it out, passwords are SCRAM",
    "wal_level": "leave it out, shards move by logical replication",
    "output_plugin_libraries": "leave it out, it follows from the version of the server",
    "citus.node_conninfo": "leave it out, nodes know each other by certificates",
    "citus.local_hostname": "write citus_address",
}
# Settings of an archive, which are computed where backups are declared.
OF_BACKUPS = ("archive_mode", "archive_command", "archive_library")
# What all nodes of a cluster have in common.
SHARED = (
    "postgresql_version",
    "citus_version",
    "citus_database",
    "citus_role",
    "citus_password",
    "citus_tables",
    "citus_ca_dir",
    "citus_ca_certificate",
    "citus_ca_key",
    "citus_client_connections",
    "citus_backup",
)


def check(nodes, options, known):
    """Return (errors, warnings), each a list of sentences; the same sentence of several hosts stands once."""
    errors: dict = {}
    warnings: dict = {}
    for node in nodes:
        for text in [
            *variables.problems(node, options, home="group_vars/citus"),
            *variables.password(node, "citus_password"),
            *citus_variables.problems(node, options),
            *_settings(node, options, known),
            *citus_backup.problems(node, node.data_dir(options)),
            *_tables(node),
            *_issued(node),
        ]:
            errors.setdefault(text, []).append(node.name)
    for text, names in [*_topology(nodes, options), *_shared(nodes, options), *_duplicates(nodes, options)]:
        errors.setdefault(text, []).extend(names)
    for text, names in _risks(nodes):
        warnings.setdefault(text, []).extend(names)
    return _with_hosts(errors, len(nodes)), _with_hosts(warnings, len(nodes))


def check_batch(hosts, variables):
    """Return an error if `serial` puts the nodes `hosts` into different batches of the play."""
    active, batch = {*variables["ansible_play_hosts"]}, {*variables["ansible_play_batch"]}
    others = [host for host in hosts if host in active and host not in batch]
    if not others or batch.isdisjoint(hosts):
        return []
    return [
        f"[PLAY_SERIAL_UNSUPPORTED] serial: separates {', '.join(others)} from the other Citus nodes, and the role "
        "must configure them together. Remove serial; the role already restarts one node at a time"
    ]


def _with_hosts(found, everyone):
    return [
        text if len(set(names)) == everyone > 1 or not names else f"{text} [{', '.join(dict.fromkeys(names))}]"
        for text, names in found.items()
    ]


def _tables(node):
    tables = node.values.get("citus_tables")
    for text in citus_tables.problems(tables) if isinstance(tables, dict) else ():
        yield with_context(label_of(node, "citus_tables"), text)


def _issued(node):
    """Yield what is wrong with the CA, or with the certificate that somebody else has issued and other nodes see."""
    wrong = list(issued.problems(node.authority, node.name, str(node.address()), "citus", node.values, is_shown=True))
    yield from wrong
    text = issued.certificate(node.authority, node.name)
    name = issued.common_name(text) if text and not wrong else None
    if name == "":
        yield (
            f"[CITUS_CERT_NO_COMMON_NAME] citus_ca_dir: the certificate of {node.name} has no common name; "
            "have one issued that has"
        )
    elif name and name not in _names(node):
        yield (
            f"[CITUS_CERT_NAME_NOT_LISTED] citus_certificate_names: lacks {name}, "
            f"the common name in the certificate of {node.name}; add it"
        )


def _names(node):
    return [node.name, str(node.address()), *(node.values.get("citus_certificate_names") or [])]


def issued_names(nodes):
    """Return the common names that certificates of nodes may have which are not of the role's own CA, now or before."""
    folders = {node.authority for node in nodes}
    others = [issued.certificate(node.authority, node.name) for node in nodes] + [
        *map(certificates.trusted_authorities, folders)
    ]
    return sorted({name for node in nodes for name in _names(node)}) if any(others) else []


def _settings(node, options, known):
    version = node.get("citus_version", options)
    for layer in LAYERS:
        values = node.values.get(layer)
        for key, value in values.items() if isinstance(values, dict) else ():
            problem = _setting(key, value, known, version)
            if key in OF_BACKUPS and node.values.get(citus_backup.NAME):
                problem = (
                    f"[CITUS_SETTING_MANAGED_BY_BACKUP] is computed where {citus_backup.NAME} is declared; "
                    "take one of them out"
                )
            if problem:
                yield with_context(label_of(node, (layer, key), f"{key} in {layer}"), problem)


def _setting(key, value, known, version):
    """Return what is wrong with one setting; whether PostgreSQL takes its value is asked of the server itself."""
    if key in COMPUTED:
        return f"[CITUS_SETTING_MANAGED] is computed; {COMPUTED[key]}"
    if not re.fullmatch(r"[a-z_][a-z_0-9]*(\.[a-z_][a-z_0-9]*)?", str(key)):
        small = str(key).lower()
        return (
            "[CITUS_SETTING_NAME_INVALID] is not the name of a "
            f"setting{f'; write {small}' if small != str(key) else ''}"
        )
    if key.startswith(("citus.", "columnar.")) and key not in known:
        return f"[CITUS_SETTING_UNKNOWN] is not a setting of Citus{did_you_mean(key, known)}"
    rule = known.get(key, {})
    if isinstance(version, str) and re.match(r"\d+\.\d+", version):
        if "since" in rule and _parts(version) < _parts(rule["since"]):
            return f"[CITUS_SETTING_TOO_NEW] needs Citus {rule['since']}, and citus_version is {version}"
        if "until" in rule and _parts(version) >= _parts(rule["until"]):
            return f"[CITUS_SETTING_REMOVED] is gone since Citus {rule['until']}, and citus_version is {version}"
    if key == "ssl_ciphers" and isinstance(value, str) and not _are_ciphers(value):
        return (
            "[TLS_CIPHERS_UNUSABLE] has no cipher, and the server would not start with it; `openssl ciphers` lists them"
        )
    if key == "shared_preload_libraries":
        libraries = value if isinstance(value, list) else [part.strip() for part in str(value).split(",")]
        if not libraries or libraries[0] != "citus":
            return "[CITUS_PRELOAD_NOT_FIRST] must begin with citus, which is loaded first; write [citus, ...]"
    parts = value if isinstance(value, list) else [value]
    if value is not None and not all(isinstance(part, (str, int, float)) and "\n" not in str(part) for part in parts):
        return "[CITUS_SETTING_VALUE_INVALID] must be a plain value or a list of them, on one line"
    return None


def _are_ciphers(text):
    """Whether a server finds one in a list of openssl's; `postgres -C` does not look."""
    import ssl

    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).set_ciphers(text)
    except ssl.SSLError:
        return False
    return True


def _parts(version):
    return [int(part) for part in version.split(".")[:2]]


def _topology(nodes, options):
    coordinators = [node.name for node in nodes if node.coordinates]
    if not coordinators:
        yield (
            "[CITUS_COORDINATOR_MISSING] citus_coordinator: the group has no host. Add one node to it, or name your "
            "own group with cistern_groups: {citus_coordinator: GROUP}",
            [],
        )
    if len(coordinators) > 1:
        yield (
            f"[CITUS_MULTIPLE_COORDINATORS] citus_coordinator: the group has {len(coordinators)} hosts; "
            "a cluster has one coordinator",
            coordinators,
        )
    for node in nodes:
        if node.coordinates and node.get("citus_node_state", options) == "absent":
            problem = "the coordinator cannot be absent; playbooks/citus_remove.yml takes a whole cluster away"
            yield f"[CITUS_COORDINATOR_NOT_REMOVABLE] {label_of(node, 'citus_node_state')}: {problem}", [node.name]
        if len(nodes) > 1 and is_loopback(connectable(node.address())):
            problem = f"{node.address()} reaches no other machine; write the address of the host"
            yield f"[CITUS_ADDRESS_IS_LOOPBACK] {label_of(node, 'citus_address')}: {problem}", [node.name]


def _shared(nodes, options):
    for name in SHARED:
        values: dict = {}
        for node in nodes:
            # The default CA directory depends on the inventory source of the host.
            value = (name == "citus_ca_dir" and node.authority) or node.get(name, options)
            # one that is missing is told where it is missing
            if value is not None and name not in node.broken:
                values.setdefault(str(value), []).append(node.name)
        if len(values) > 1:
            others = [host for hosts in list(values.values())[1:] for host in hosts]
            yield (
                f"[VAR_DIFFERS_BETWEEN_HOSTS] {name}: differs between the nodes of the cluster; write it once, "
                "into group_vars/citus",
                others,
            )


def _duplicates(nodes, options):
    for one, other in itertools.combinations(nodes, 2):
        names, port = [one.name, other.name], integer(one.get("citus_port", options), 0)
        together = one.machine == other.machine
        if port == integer(other.get("citus_port", options), 0):
            if name_key(one.address()) == name_key(other.address()):
                yield (
                    f"[CITUS_ENDPOINT_DUPLICATE] citus_port: {one.address()} {port} is taken twice; "
                    "give one of them another",
                    names,
                )
            elif together:
                # they share the folder of sockets, whatever addresses they listen on
                yield (
                    f"[CITUS_PORT_DUPLICATE] citus_port: {port} is taken twice on one machine; "
                    "give one of them another",
                    names,
                )
        if together and one.get("citus_cluster", options) == other.get("citus_cluster", options):
            yield (
                "[CITUS_CLUSTER_NAME_DUPLICATE] citus_cluster: names two clusters of one machine; "
                "give one of them another name",
                names,
            )
        elif together and normal(one.data_dir(options)) == normal(other.data_dir(options)):
            problem = "two clusters of one machine have the same; give one of them another"
            yield f"[CITUS_DATA_DIR_DUPLICATE] {label_of(other, 'citus_data_dir')}: {problem}", names


def _risks(nodes):
    if len(nodes) > 1:
        for node in nodes:
            others = [each.name for each in nodes if each.machine == node.machine and each is not node]
            if others:
                yield "[CITUS_NODES_SHARE_MACHINE] two nodes on one machine share its fate, and its memory", [node.name]
    if nodes and citus_backup.is_local(nodes[0].values.get(citus_backup.NAME)):
        path = nodes[0].values[citus_backup.NAME]["repository"].get("path")
        text = (
            f"[BACKUP_REPOSITORY_LOCAL] {citus_backup.NAME}: {path} is on the nodes themselves, "
            "unless it is a mount from elsewhere: "
        )
        if path:
            yield text + "what takes a machine takes its backups along", []
    for folder in {node.authority for node in nodes}:
        unused = issued.unused(folder, [node.name for node in nodes], "citus")
        is_default, certificate = "citus_ca_dir" not in nodes[0].values, nodes[0].values.get("citus_ca_certificate")
        risks = certificates.risks(folder, "citus_ca_dir", is_default, str(certificate or ""))
        yield from ((text, []) for text in [*risks, *unused])
    if not any(node.values.get("citus_clients") for node in nodes):
        yield (
            "[CITUS_CLIENTS_EMPTY] citus_clients: is empty, so no application reaches the database; "
            "write the networks it connects from",
            [],
        )
