"""Validate the inventory of a Citus cluster, for each node and across nodes. Contacts no host.

Each error names the variable, its location, the problem and the remedy.
"""

from __future__ import annotations

import collections
import itertools
from collections.abc import Iterator, Sequence

from ...module_utils.citus.tables.spec import validate_tables
from ...module_utils.host.endpoint import convert_to_connect_address, is_loopback, normalize_host_name
from ...module_utils.host.findings import Finding
from ..common import certificates, client_cas, external_certificates, validation
from ..common.hostvars import DEFAULTS, Machine
from ..common.paths import normalize_path
from . import backup, catalog, high_availability, patroni_config, pgbouncer_config, proxies, settings, variables
from .spec import OPTIONS, Cluster, Node

# Variables that must have the same value on all nodes.
SHARED = (
    "postgresql_version",
    "citus_version",
    "citus_database",
    "citus_locale",
    "citus_user",
    "citus_password",
    "citus_users",
    "citus_extensions",
    "citus_tables",
    "citus_disposable_tables",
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


def validate_inventory(cluster: Cluster) -> list[Finding]:
    """Return the errors and warnings. A finding that several hosts share appears once, and names those hosts."""
    nodes = cluster.nodes
    found: dict[Finding, list[str]] = {}
    for finding, hosts in [
        *((finding, [node.host]) for node in nodes for finding in _validate_node(node)),
        *_validate_topology(cluster),
        *_validate_cluster_wide_variables(nodes),
        *_find_conflicts_between_nodes(nodes),
        *(high_availability.validate_cluster(cluster) if cluster.has_ha else ()),
        *((finding.as_warning(), hosts) for finding, hosts in _find_warnings(cluster)),
    ]:
        found.setdefault(finding, []).extend(hosts)
    return [
        finding if len(set(hosts)) == len(nodes) > 1 else validation.name_hosts(finding, hosts)
        for finding, hosts in found.items()
    ]


def _validate_node(node: Node) -> Iterator[Finding]:
    declared = node.declared
    yield from validation.validate_variables(declared, OPTIONS, home="group_vars/citus")
    yield from validation.validate_password(declared, "citus_password")
    yield from variables.validate_variables(node)
    yield from settings.validate_settings(node)
    yield from patroni_config.validate_config(declared)
    yield from pgbouncer_config.validate_config(declared)
    yield from backup.validate_backup(node)
    yield from catalog.validate_users_and_extensions(node)
    for error in validate_tables(declared.values.get("citus_tables") or {}):
        yield error.about(declared.locate("citus_tables"))
    yield from _validate_certificate(node)


def _validate_certificate(node: Node) -> Iterator[Finding]:
    """Yield the errors in the Citus CA, and in the node's certificate if an external CA issued it."""
    errors = [
        *external_certificates.find_certificate_errors(node.authority, node.host, node.address, "citus", is_shown=True)
    ]
    yield from errors
    text = external_certificates.read_certificate(node.authority.dir, node.host)
    name = external_certificates.parse_common_name(text) if text and not errors else None
    if name == "":
        problem = f"the certificate of {node.host} has no common name"
        yield Finding(
            "CITUS_CERT_NO_COMMON_NAME", problem, "Reissue the certificate with a common name", "citus_ca_dir"
        )
    elif name and name not in _list_certificate_names(node):
        problem = f"lacks {name}, the common name in the certificate of {node.host}"
        yield Finding("CITUS_CERT_NAME_NOT_LISTED", problem, "Add it", "citus_certificate_names")


def _list_certificate_names(node: Node) -> list[str]:
    return [node.host, node.address, *node.certificate_names]


def list_external_certificate_common_names(nodes: Sequence[Node]) -> list[str]:
    """Return the common names of the nodes' externally issued certificates, or []. Every node must accept them."""
    issued = [external_certificates.read_certificate(node.authority.dir, node.host) for node in nodes]
    trusted = map(certificates.read_trusted_cas, {node.authority.dir for node in nodes})
    names = {name for node in nodes for name in _list_certificate_names(node)}
    return sorted(names) if any(issued) or any(trusted) else []


def list_server_names(node: Node) -> list[str]:
    """Return the addresses and DNS names under which clients verify the node's certificate."""
    return [node.address, *node.certificate_names, *(proxies.CERTIFICATE_NAMES if node.is_coordinator else ())]


def list_shared_server_names(nodes: Sequence[Node]) -> dict[str, list[str]]:
    """Return {host: the server names of all nodes on its machine}, only for machines with several nodes."""
    by_machine: dict[Machine, list[Node]] = {}
    for node in nodes:
        if node.is_present:
            by_machine.setdefault(node.machine, []).append(node)
    return {
        node.host: [name for each in sharing for name in list_server_names(each)]
        for sharing in by_machine.values()
        if len(sharing) > 1
        for node in sharing
    }


def _validate_topology(cluster: Cluster) -> Iterator[tuple[Finding, list[str]]]:
    nodes = cluster.nodes
    coordinators = [node.host for node in nodes if node.is_coordinator]
    if not coordinators:
        remedy = "Add one node to it, or name your own group with cistern_groups: {citus_coordinator: GROUP}"
        yield Finding("CITUS_COORDINATOR_MISSING", "the group has no host", remedy, "citus_coordinator"), []
    if len(coordinators) > 1 and not cluster.has_ha:
        problem = f"the group has {len(coordinators)} hosts, but must have exactly one"
        remedy = "For a standby coordinator, set citus_ha: true"
        yield Finding("CITUS_MULTIPLE_COORDINATORS", problem, remedy, "citus_coordinator"), coordinators
    has_coordinator = any(node.is_coordinator and node.is_present for node in nodes)
    for node in nodes:
        if node.is_coordinator and not has_coordinator:
            remedy = (
                "Remove this variable. You can then remove the whole cluster with cistern.core.citus_remove -e "
                f"cistern_target={cluster.database} -e cistern_confirm={cluster.database}"
            )
            error = Finding("CITUS_COORDINATOR_NOT_REMOVABLE", "the coordinator cannot be absent", remedy)
            yield error.about(node.declared.locate("citus_node_state")), [node.host]
        if len(nodes) > 1 and is_loopback(convert_to_connect_address(node.address)):
            problem = f"other nodes cannot reach {node.address}"
            error = Finding("CITUS_ADDRESS_IS_LOOPBACK", problem, "Set the host's network address")
            yield error.about(node.declared.locate("citus_address")), [node.host]


def _validate_cluster_wide_variables(nodes: Sequence[Node]) -> Iterator[tuple[Finding, list[str]]]:
    for name in SHARED:
        hosts_by_value: dict[str, list[str]] = {}
        for node in nodes:
            # The default CA directory depends on the inventory source of the host.
            value = node.authority.dir if name == "citus_ca_dir" else node.declared.values.get(name)
            value = DEFAULTS.get(name) if value is None else value
            # Missing values are reported separately.
            if value is not None and name not in node.declared.broken:
                hosts_by_value.setdefault(str(value), []).append(node.host)
        if others := [host for hosts in list(hosts_by_value.values())[1:] for host in hosts]:
            problem = "differs between the nodes of the cluster"
            yield Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, "Set it once in group_vars/citus", name), others


def _find_conflicts_between_nodes(nodes: Sequence[Node]) -> Iterator[tuple[Finding, list[str]]]:
    # Only nodes with the same machine or address can conflict.
    neighbors: dict[object, list[int]] = {}
    for index, node in enumerate(nodes):
        for key in (node.machine, normalize_host_name(node.address)):
            neighbors.setdefault(key, []).append(index)
    for first, second in sorted({pair for each in neighbors.values() for pair in itertools.combinations(each, 2)}):
        for error in _find_conflicts(nodes[first], nodes[second]):
            yield error, [nodes[first].host, nodes[second].host]


def _find_conflicts(one: Node, other: Node) -> Iterator[Finding]:
    remedy = "Change the port of one node"
    if one.port == other.port and normalize_host_name(one.address) == normalize_host_name(other.address):
        yield Finding("CITUS_ENDPOINT_DUPLICATE", f"two nodes use {one.address} port {one.port}", remedy, "citus_port")
    elif one.port == other.port and one.machine == other.machine:
        # They share the socket directory, even if they listen on different addresses.
        yield Finding("CITUS_PORT_DUPLICATE", f"two nodes on one machine use port {one.port}", remedy, "citus_port")
    if one.machine != other.machine:
        return
    if one.patroni and other.patroni and one.patroni.port == other.patroni.port:
        problem = "two nodes on one machine use the same port"
        yield Finding("CITUS_PORT_DUPLICATE", problem, "Change one", "citus_patroni_port")
    issued = {external_certificates.read_certificate(node.authority.dir, node.host) for node in (one, other)}
    if len(issued) > 1 and one.is_present and other.is_present:
        problem = "two nodes on one machine share one certificate, but their files in issued/ differ"
        remedy = "Give both hosts a copy of the same certificate and key"
        yield Finding("CITUS_CERT_NOT_SHARED", problem, remedy, "citus_ca_dir")
    if one.cluster == other.cluster:
        problem = "two nodes on one machine have the same name"
        yield Finding("CITUS_INSTANCE_DUPLICATE", problem, "Rename one", "citus_instance")
    elif normalize_path(one.data_dir) == normalize_path(other.data_dir):
        problem = "two nodes on one machine use the same directory"
        yield Finding(
            "CITUS_DATA_DIR_DUPLICATE", problem, "Change one of them", other.declared.locate("citus_data_dir")
        )


def _find_warnings(cluster: Cluster) -> Iterator[tuple[Finding, list[str]]]:
    nodes = cluster.nodes
    counts = collections.Counter(node.machine for node in nodes)
    if sharing := [node.host for node in nodes if counts[node.machine] > 1]:
        problem = "nodes on the same machine share its memory and fail together"
        yield Finding("CITUS_NODES_SHARE_MACHINE", problem), sharing
    warnings: list[Finding] = []
    for directory in dict.fromkeys(node.authority.dir for node in nodes):
        warnings += certificates.find_ca_warnings(directory, "citus_ca_dir", nodes[0].authority.certificate)
        warnings += client_cas.find_parent_cas(nodes[0].authority, "citus_ca_dir")
        warnings += external_certificates.find_unused_certificates(directory, [node.host for node in nodes], "citus")
    # PgBouncer has no socket for clients.
    uses_socket = cluster.has_local_application and not any(node.pgbouncer for node in nodes)
    if not uses_socket and not any(node.client_networks for node in nodes):
        problem = "is empty, so no application can connect over the network"
        warnings += [
            Finding("CITUS_CLIENTS_EMPTY", problem, "Add the networks of your clients", "citus_client_networks")
        ]
    yield from ((warning, []) for warning in warnings)
