"""Compare all Citus components of a host with the inventory, and check their health. Read-only."""

from __future__ import annotations

import re
from dataclasses import replace

from ...etcd import health as etcd_health
from ...etcd import observe as etcd
from ...etcd.plan import find_changed_endpoints, list_new_ports, plan_member_changes
from ...etcd.spec import PACKAGE, EtcdSpec
from ...host import fs, packages
from ...host.errors import LosesData, Refused
from ...host.findings import format_all
from ...host.safety import describe_steps, refuse_unconfirmed_risks
from ...units.drift import Drift, observe_host
from .. import catalog, client, cluster, coverage, errors, health, lock_waits, login_limits
from ..data_directory import is_mount_point
from ..nodes.apply import plan_safe_changes
from ..nodes.observe import observe_nodes, use_current_primaries
from ..nodes.plan import collect_node_warnings
from ..nodes.spec import NodesSpec
from ..patroni import disconnect
from ..patroni.api import ApiError
from ..server import preload
from ..server.apply import FAILURES, describe_failure
from ..server.identity import list_installed_clusters, read_pgbouncer_port
from ..server.observe import Server, find_host_problems, inspect_server, is_on_network_file_system, read_superuser_uid
from ..server.patroni import Patroni
from ..server.plan import (
    check_etcd_hosts,
    check_pause,
    check_unlogged_tables,
    is_open_to_proxies,
    list_warnings,
    plan_server_changes,
)
from ..server.spec import ServerSpec
from ..server.state import ServerState
from ..tables.observe import observe_tables
from ..tables.plan import collect_table_warnings, find_undeclared_tables, plan_table_distribution
from ..tables.spec import TablesSpec, parse_tables
from ..upgrade.spec import format_journal_path, read_journal
from . import clients
from .spec import (
    SOURCES_FILE,
    CatalogDrift,
    CitusObservation,
    CitusRequest,
    ClusterDrift,
    EtcdDrift,
    GroupMember,
    NodeDrift,
    TablesDrift,
)


def observe_citus_host(request: CitusRequest) -> CitusObservation:
    """Inspect the requested components. Raises RuntimeError if the node's server cannot be inspected."""
    node = detect_node_drift(request.node) if request.node else None
    is_standby = node and node.member and node.member.role == "standby"
    nodes = detect_cluster_drift(request.cluster) if request.cluster and not is_standby else None
    tables = detect_table_drift(request.tables) if request.tables and not is_standby else None
    users = detect_catalog_drift(request.catalog) if request.catalog and not is_standby else None
    problems = (
        cluster.find_health_problems(request.citus_health, {}, with_warnings=True) if request.citus_health else None
    )
    member = detect_etcd_drift(request.etcd) if request.etcd else None
    is_covered = None
    if request.coverage and node and not is_standby:
        is_covered = not coverage.is_backup_due(request.coverage, node.metadata)
    host = observe_host(request)
    return replace(
        CitusObservation(**vars(host)),
        node=node,
        cluster=nodes,
        tables=tables,
        catalog=users,
        etcd=member,
        coverage=None if is_covered is None else Drift(differs=not is_covered),
        citus_health=None if problems is None else Drift(differs=False, health=problems),
        notes=[*host.notes, *(note for part in (node, nodes, tables, users) if part for note in part.notes)],
    )


def detect_node_drift(spec: ServerSpec) -> NodeDrift:
    try:
        server = inspect_server(spec, may_rotate=True)
        report = describe_node(server)
        connections = clients.list_connections(spec.port, report.pgbouncer_port) if server.state.running else []
        return replace(
            report,
            connections=connections,
            revocations=clients.find_excluded_clients(server, connections),
            api_clients=clients.list_api_clients(server),
        )
    except FAILURES as error:
        raise RuntimeError(describe_failure(error, spec)) from error


def describe_node(server: Server) -> NodeDrift:
    spec, state = server.spec, server.state
    member = _describe_group_member(state) if spec.patroni else None
    archive_mode = state.running.settings.get("archive_mode") if state.running else None
    time_zone = state.running.settings.get("TimeZone") if state.running else None
    report = NodeDrift(
        differs=True,
        errors=find_host_problems(spec),
        member=member,
        metadata=state.metadata,
        replaces_data=not state.exists and bool(state.configured_data or state.data.has_databases),
        version=state.version,
        tls=state.tls,
        database=state.database,
        free_bytes=state.free_bytes,
        is_mount_point=is_mount_point(spec.data_dir),
        has_network_repository=bool(spec.repository_dir) and is_on_network_file_system(spec.repository_dir),
        postgres_uid=read_superuser_uid(),
        awaits_archiving=bool(spec.archive_command and archive_mode and archive_mode.setting == "off"),
        preloads_statistics=preload.has_library(preload.read_installed_settings(spec)),
        time_zone=time_zone.setting if time_zone else "",
        volumes=spec.group_volumes,
        admits_proxies=is_open_to_proxies(spec, state),
        pgbouncer_port=read_pgbouncer_port(spec.cluster),
        package_sources=re.findall(r"^URIs: (.*)", fs.read_text_or_empty(SOURCES_FILE), re.MULTILINE),
        other_clusters=[] if state.configured_data else [*list_installed_clusters()],
        upgrade=read_journal(format_journal_path(spec.cluster)),
    )
    if member:
        is_leader = member.is_managed and member.role == "primary"
        report = replace(report, health=Patroni(server).find_group_problems() if is_leader else [])
    try:
        steps = plan_server_changes(spec, state)
        refuse_unconfirmed_risks(steps, spec, state, spec.confirm)
    except Refused as refusal:
        return replace(report, refused=list(refusal.args))
    if (moved := check_etcd_hosts(spec, state)) and _is_etcd_available(server):
        return replace(report, refused=[moved])
    if paused := check_pause(spec, state):
        return replace(report, refused=[paused])
    if emptied := check_unlogged_tables(spec, state):
        return replace(report, refused=emptied)
    awaits_patroni = member is not None and not member.is_managed
    # An upgrade masks the old units on purpose.
    is_upgrading = report.upgrade and report.upgrade.progress != "active"
    notes = [] if is_upgrading else format_all(list_warnings(spec, state))
    if member and member.is_managed and not disconnect.can_close_connections():
        notes.append(str(disconnect.describe_unavailable(spec.host)))
    return replace(report, differs=bool(steps) or awaits_patroni, notes=notes, differences=describe_steps(steps))


def _is_etcd_available(server: Server) -> bool:
    try:
        Patroni(server).read_group()
    except ApiError:
        return False
    return True


def _describe_group_member(state: ServerState) -> GroupMember:
    return GroupMember(
        role=("standby" if state.running.is_standby else "primary") if state.running else None,
        is_managed=state.patroni.is_managed,
        has_standby_signal=state.patroni.has_standby_signal,
        is_moving_shards=state.patroni.is_moving_shards,
        system_id=state.patroni.control.system_id if state.patroni.control else None,
        has_files=state.data.has_files,
        has_databases=state.data.has_databases,
    )


def detect_cluster_drift(spec: NodesSpec) -> ClusterDrift:
    """Compare the cluster's nodes with the inventory. Errors count as drift, so that citus_node reports them."""
    try:
        with lock_waits.connect_yielding(spec, client.OBSERVE_TIMEOUT, retries=False) as session:
            spec = use_current_primaries(session, spec)
            state = observe_nodes(session, spec)
        return ClusterDrift(
            differs=bool(plan_safe_changes(spec, state, check_mode=True)),
            notes=format_all(collect_node_warnings(spec, state)),
            health=health.evaluate_health(state, spec.hosts) + health.find_failing_archives(state, spec.hosts),
        )
    except LosesData as refusal:
        return ClusterDrift(differs=True, refused=list(refusal.args))
    except errors.FAILURES:
        return ClusterDrift(differs=True)


def detect_table_drift(spec: TablesSpec) -> TablesDrift:
    """Compare the tables' distribution with the inventory. Errors count as drift, so that citus_table reports them."""
    try:
        with client.connect(spec, client.OBSERVE_TIMEOUT) as session:
            state = observe_tables(session)
        tables = parse_tables(spec.tables)
    except errors.FAILURES:
        return TablesDrift(differs=bool(spec.tables))
    try:
        steps = plan_table_distribution(tables, state)
    except Refused as refusal:
        return TablesDrift(differs=True, refused=list(refusal.args))
    warnings = [*collect_table_warnings(tables, state), *find_undeclared_tables(tables, state)]
    return TablesDrift(bool(steps), format_all(warnings))


def detect_catalog_drift(spec: catalog.CatalogSpec) -> CatalogDrift:
    """Compare the local node's database users, privileges and extensions with the inventory.

    If the database cannot be read, everything counts as differing; the inspection of the server reports the reason.
    """
    try:
        with client.connect(spec, client.OBSERVE_TIMEOUT) as session:
            state = catalog.read_catalog(session, spec)
    except (errors.Absent, errors.Error):
        return CatalogDrift(
            differs=bool(spec.users or spec.extensions), changes=catalog.plan_catalog_changes(spec, None)
        )
    changes = catalog.plan_catalog_changes(spec, state)
    undeclared = [*catalog.find_undeclared_users(spec, state), *catalog.find_undeclared_extensions(spec, state)]
    return CatalogDrift(
        differs=changes != catalog.CatalogChanges(),
        notes=format_all([*undeclared, *login_limits.describe_hidden_tables(state.hidden, spec.logins)]),
        changes=changes,
        errors=[*catalog.find_unavailable_extensions(spec, state), *catalog.find_unsafe_extensions(state)],
        libraries=state.libraries,
        revocations=catalog.list_revocations(spec, state),
    )


def detect_etcd_drift(spec: EtcdSpec) -> EtcdDrift:
    state = etcd.observe_member(spec)
    package = packages.query_installed_packages([PACKAGE]).get(PACKAGE)
    return EtcdDrift(
        differs=bool(plan_member_changes(spec, state)),
        health=etcd_health.evaluate_health(spec.members, state.members) if state.has_data else None,
        renewal=state.renewal,
        has_data=state.has_data,
        is_running=bool(state.unit.pid),
        members=state.members,
        version=package.version if package else "",
        listen_errors=etcd.find_listen_errors(spec.bind, list_new_ports(spec, state)),
        refused=find_changed_endpoints(spec, state),
    )
