"""Inspect a Citus node and an etcd member: unit, sockets, metadata, packages, certificates and cluster. Read-only."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import re
import socket
from dataclasses import dataclass, field
from typing import Literal

from ..backup.citus.listing import list_restore_points
from ..backup.errors import BackupFailed
from ..backup.pgbackrest import PgBackRest, Stanza
from ..backup.probe import build_launcher
from ..citus import access, data_directory, membership, session, update_paths
from ..citus.catalog import CREATED_USERS
from ..citus.catalog_objects import QUERY, CatalogObject
from ..citus.cluster import find_health_problems
from ..citus.data_directory import DataDirectory
from ..citus.login_limits import HIDDEN_QUERY, HiddenTables
from ..citus.patroni import disconnect
from ..citus.patroni.api import ApiError
from ..citus.patroni.health import Group
from ..citus.restore.points import BaseBackup, RestorePoint
from ..citus.spec import Connection, map_endpoints_to_hosts
from ..citus.state import Metadata
from ..etcd import api, health, observe
from ..etcd.spec import UNIT
from ..host import fs, logs, packages, records, sandbox, systemd, wait
from ..host.errors import Refused
from ..host.findings import Finding
from . import activity, service, wal_archive
from .activity import Activity, SequenceUsage
from .spec import CitusServer, EtcdServer, Patroni, Repository

# A server or worker that hangs is reported, not waited for.
TIMEOUTS = f"statement_timeout={logs.SECONDS}s -c lock_timeout=500ms -c citus.node_connection_timeout=2000"
REPOSITORY_TIMEOUT_SECONDS = 15
# How long to watch for a session that waits for an idle transaction.
LOCK_WATCH_SECONDS = 5
# Limits the size of the result.
MAX_RESTORE_POINTS = 24
CATALOG_OBJECTS_QUERY = f"SELECT json_agg(found) FROM ({QUERY} LIMIT 20) found"


@dataclass(frozen=True)
class GroupMember:
    """A node with high availability."""

    # None if PostgreSQL cannot be queried.
    role: Literal["primary", "standby"] | None = None
    # None after either error.
    group: Group | None = None
    api_error: str = ""
    etcd_error: str = ""
    can_close_connections: bool = True


@dataclass(frozen=True)
class BackupState:
    """The backups and the newest restore points in a node's own stanza. Only a coordinator has restore points."""

    backups: list[BaseBackup] = field(default_factory=list)
    points: list[RestorePoint] = field(default_factory=list)
    # The reason why the repository cannot be read.
    error: str = ""
    # The reason why the newest restore point cannot be restored.
    gap: str = ""


@dataclass(frozen=True)
class CitusState(service.ServiceState):
    data: DataDirectory = DataDirectory("", False, False, False)
    # None if the node has databases but the query fails.
    metadata: Metadata | None = None
    member: GroupMember | None = None
    # The result of a run's health check, or None if it was not made from this node.
    health: list[Finding] | None = None
    # The existing users that were created for citus_users.
    users: list[str] = field(default_factory=list)
    # The descriptions of the changes that would remove undeclared attributes and memberships.
    excess: list[str] = field(default_factory=list)
    # None without backups, and unless the server is a running primary.
    backup: BackupState | None = None
    # None if the query fails, and `error` is then the reason.
    activity: Activity | None = None
    error: str = ""
    # Whether a signal has stopped the server's main process.
    is_frozen: bool = False
    # Only on a primary coordinator. Workers use other ranges.
    sequences: list[SequenceUsage] = field(default_factory=list)
    # Only on a primary coordinator: the first of the objects that dumps omit.
    catalog_objects: list[CatalogObject] = field(default_factory=list)
    # Only on a primary coordinator.
    hidden: list[HiddenTables] = field(default_factory=list)
    # All TCP ports that the machine listens on.
    ports: list[int] = field(default_factory=list)


@dataclass(frozen=True)
class EtcdState:
    unit: service.Unit
    # The result of a run's health check, or None if the member has not joined the cluster.
    health: list[Finding] | None = None


def check_cluster(server: CitusServer) -> list[Finding] | None:
    """Make the same check as the module citus_health, with short timeouts. This switches the process's user."""
    where = Connection(server.database, server.port)
    return find_health_problems(where, map_endpoints_to_hosts(server.nodes), TIMEOUTS) if server.nodes else None


def collect_node_state(
    server: CitusServer, sockets: list[service.Socket], problems: list[Finding] | None
) -> CitusState:
    """Return the state of the local node. Its TCP port is not probed, because the server would log that."""
    listeners = [each for each in sockets if each.port == server.port]
    bound = {each.address for each in listeners}
    data = data_directory.inspect_data_directory(server.data_dir)
    member = _read_member_state(server, server.patroni) if server.patroni else None
    unit = service.collect_unit_state_and_logs(server.unit, server.log)
    pid = fs.read_text_or_empty(f"{server.data_dir}/postmaster.pid").partition("\n")[0]
    if member:
        # The unit's main process is Patroni, not PostgreSQL.
        replaced = systemd.find_binary_replaced_since_process_start(int(pid)) if member.role and pid.isdecimal() else ""
        unit = dataclasses.replace(unit, replaced=replaced)
    metadata = _read_metadata(server, data)
    # After a failed query, another would only add its timeout.
    users = run_json_query(server, CREATED_USERS) if metadata else None
    is_primary = metadata and (not member or member.role == "primary")
    excess_query = f"SELECT json_agg(description) FROM ({access.build_excess_query(server.memberships)}) found"
    excess = run_json_query(server, excess_query) if is_primary else None
    current, error = _sample_activity(server)
    is_coordinator = is_primary and metadata and metadata.group == 0
    sequences = run_json_query(server, activity.SEQUENCES_QUERY) if is_coordinator else None
    omitted = run_json_query(server, CATALOG_OBJECTS_QUERY) if is_coordinator else None
    hidden = run_json_query(server, f"SELECT json_agg(found) FROM ({HIDDEN_QUERY}) found") if is_coordinator else None
    return CitusState(
        unit=unit,
        sockets=listeners,
        endpoints={
            f"{address} {server.port}": service.Attempt(bool(bound & {"*", "0.0.0.0", "::", *_resolve(address)}))
            for address in server.addresses
        },
        updates=packages.query_package_updates(server.packages),
        series=_find_newer_series(server, may_download=bool(metadata and metadata.group == 0)),
        certificates={path: service.read_certificate_file(path) for path in server.certificates},
        data=data,
        metadata=metadata,
        member=member,
        health=problems,
        users=[*map(str, users)] if isinstance(users, list) else [],
        excess=[*map(str, excess)] if isinstance(excess, list) else [],
        backup=read_backups(server.repository) if server.repository and is_primary else None,
        activity=current,
        error=error,
        is_frozen=not current and pid.isdecimal() and "\nState:\tT" in fs.read_text_or_empty(f"/proc/{pid}/status"),
        sequences=[records.load(SequenceUsage, each) for each in sequences] if isinstance(sequences, list) else [],
        catalog_objects=records.load(list[CatalogObject], omitted or []),
        hidden=records.load(list[HiddenTables], hidden or []),
        ports=sorted({each.port for each in sockets}),
    )


def _find_newer_series(server: CitusServer, may_download: bool) -> dict[str, packages.Update]:
    """A series of Citus counts only if its package can update the extensions."""
    found = packages.query_newer_series(server.packages)
    for name in [each for each in found if not re.fullmatch(r"postgresql-\d+", each)]:
        newest, options = found.pop(name), ("-o", "Acquire::Retries=0", "-o", "Acquire::http::Timeout=5")
        query = "SELECT json_object_agg(extname, extversion) FROM pg_extension"
        installed = records.load(dict[str, str], (may_download and run_json_query(server, query)) or {}).items()
        with contextlib.suppress(Refused):
            if version := update_paths.find_working_release(options, re.sub(r"[\d.]+$", "", name), installed):
                found[name] = dataclasses.replace(newest, offered=version)
    return found


def read_backups(repository: Repository, user: str = "postgres") -> BackupState:
    """Query the backup repository as the operating system user `user`."""
    pgbackrest = PgBackRest(repository.config, repository.stanza)
    try:
        pgbackrest.launcher = build_launcher(user)
        stanzas = pgbackrest.info(REPOSITORY_TIMEOUT_SECONDS)
        own = stanzas.get(repository.stanza, Stanza())
        points = list_restore_points({repository.stanza: own})
        gap = wal_archive.describe_gap(pgbackrest, stanzas, points[0]) if points else ""
    except (BackupFailed, OSError, KeyError, ValueError) as error:
        return BackupState(error=Finding.from_error("BACKUP_FAILED", error).problem)
    backups = [dataclasses.replace(each, annotations={}) for each in own.backups]
    return BackupState(backups, points[:MAX_RESTORE_POINTS], gap=gap)


def collect_etcd_state(server: EtcdServer) -> EtcdState:
    unit = service.collect_unit_state_and_logs(UNIT)
    if not observe.has_data():
        return EtcdState(unit)
    return EtcdState(unit, health.evaluate_health(server.members, api.list_members(server.tls, server.members)))


def _read_member_state(server: CitusServer, patroni: Patroni) -> GroupMember:
    is_standby = run_json_query(server, "SELECT to_json(pg_is_in_recovery())")
    member = GroupMember(
        role=None if is_standby is None else "standby" if is_standby else "primary",
        can_close_connections=disconnect.can_close_connections(),
    )
    try:
        # Unlike /cluster, this endpoint does not query etcd.
        patroni.api.send_request("GET", "/patroni")
    except ApiError as error:
        return dataclasses.replace(member, api_error=error.finding.text)
    try:
        return dataclasses.replace(member, group=patroni.api.read_group(patroni.is_synchronous))
    except ApiError as error:
        return dataclasses.replace(member, etcd_error=error.finding.text)


def _read_metadata(server: CitusServer, data: DataDirectory) -> Metadata | None:
    has_citus = run_json_query(server, "SELECT to_json(EXISTS (SELECT FROM pg_extension WHERE extname = 'citus'))")
    if has_citus:
        found = run_json_query(server, membership.METADATA_QUERY)
        return None if found is None else records.load(Metadata, found, ignore_unknown=True)
    return None if has_citus is None and data.is_initialized and data.has_databases else Metadata()


def run_json_query(server: CitusServer, statement: str) -> object:
    """Run an SQL query with psql and return its JSON result, or None after an error or timeout."""
    return _run_psql(server, statement)[0]


def _sample_activity(server: CitusServer) -> tuple[Activity | None, str]:
    """Return (the activity or None, the first line of the error).

    A client with a timeout is in a lock queue only part of the time, so a single sample can miss it.
    """
    current, error = None, ""
    for _elapsed in wait.poll(LOCK_WATCH_SECONDS):
        found, error = _run_psql(server, activity.QUERY)
        if not found:
            return current, "" if current else error
        current = records.load(Activity, found)
        if not current.may_hide_lock_queue():
            break
    return current, error


def _run_psql(server: CitusServer, statement: str) -> tuple[object, str]:
    """Return (the JSON result or None, the first line of the error).

    psql runs in its own process because peer authentication needs the OS user postgres, and switching this process's
    user would affect all its threads. The sandbox keeps the server from attaching to it.
    """
    psql = ["psql", "-XAtqw", f"--port={server.port}", f"--dbname={server.database}", f"--command={statement}"]
    options = f"PGOPTIONS={session.format_options(session.SETTINGS)} -c {TIMEOUTS}"
    command = ["env", options, "PGCONNECT_TIMEOUT=3", *psql]
    try:
        output = sandbox.run(command, "postgres", limits=sandbox.Limits(logs.SECONDS, libraries=None))
        found = json.loads(output.stdout.strip() or "null")
    except (OSError, KeyError, ValueError, sandbox.Unavailable):
        return None, "psql returned no result in time"
    return found, output.stderr.partition("\n")[0][:400] if found is None else ""


def _resolve(address: str) -> set[str]:
    try:
        return {str(entry[4][0]) for entry in socket.getaddrinfo(address, None, proto=socket.IPPROTO_TCP)}
    except OSError:
        return {address}
