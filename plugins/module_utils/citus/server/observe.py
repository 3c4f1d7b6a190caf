"""Inspect a Citus node: database cluster, files, certificate, Patroni and running server. Read-only."""

from __future__ import annotations

import json
import os
import pwd
import re
import subprocess
from dataclasses import dataclass, replace

from ...host import certificate, files, fs, logrotate, packages, records, systemd, versions
from ...host.claims.observe import list_postgres_clusters
from ...host.facts import read_memory_mb
from ...host.findings import Finding
from ...host.sandbox import Process, copy_input, create_scratch_directory
from ...host.startup import StartCheck, describe_key_pair, list_pending
from .. import access, client, cluster, sandbox, unlogged
from ..data_directory import inspect_data_directory, read_postmaster_status
from ..password.observe import read_roles
from ..password.plan import determine_rotation
from ..patroni import disconnect
from ..patroni.spec import format_unit_name
from ..spec import SUPERUSER, Connection
from . import preload, settings, shared_defaults, startup, validate
from .spec import BASE_LOCALE, DesiredServer, ServerRequest, ServerSpec
from .state import (
    STANDBY_LIMITS,
    ControlData,
    DatabaseState,
    ExtensionState,
    PatroniState,
    RunningServer,
    ServerState,
    Setting,
    is_cloned_by_patroni,
)

NETWORK_FILE_SYSTEMS = ("nfs", "cifs", "smb", "ceph", "fuse.", "lustre", "gfs2", "ocfs2", "virtiofs")
# Patroni saves its dynamic configuration in the data directory after it has applied it.
PATRONI_SETTINGS_FILE = "patroni.dynamic.json"
# The source of a shard move or split has a replication slot, and the target has a subscription.
_SHARD_MOVE_QUERY = """SELECT
    EXISTS (SELECT FROM pg_catalog.pg_replication_slots WHERE active AND slot_name LIKE 'citus_shard_%')
    OR EXISTS (SELECT FROM pg_catalog.pg_subscription WHERE subenabled AND subname LIKE 'citus_shard_%')"""


@dataclass(frozen=True)
class Server:
    """A node's desired state, and its state before any change. This is the target of the steps."""

    spec: DesiredServer
    state: ServerState

    def connect(self, database: str = "postgres") -> client.Session:
        return client.connect(Connection(database, self._find_current_port()), client.OBSERVE_TIMEOUT)

    def _find_current_port(self) -> int:
        """Return the port that the server uses now. A new port in the inventory takes effect only after a restart."""
        if lines := fs.read_text_or_empty(f"{self.spec.data_dir}/postmaster.pid").splitlines()[3:]:
            return int(lines[0])
        on_disk = self.state.files.get(self.spec.conf.path)
        found = re.search(r"^port = (\d+)$", (on_disk and on_disk.text) or "", re.MULTILINE)
        return int(found[1]) if found else self.spec.port


def inspect_server(request: ServerSpec, may_rotate: bool) -> Server:
    """Compute a node's desired settings and read its state. Without `may_rotate`, `tls.rotate` is ignored."""
    version = read_installed_version(request.version)
    spec = _add_sandbox(add_settings(request, read_memory_mb(), len(os.sched_getaffinity(0)), version))
    spec = replace(spec, tls=replace(spec.tls, rotate=spec.tls.rotate and may_rotate))
    state = _observe_server(spec, version)
    on_disk = state.files[spec.conf.path]
    if state.running and state.data.is_initialized and on_disk and on_disk.text != spec.conf.text:
        names = _find_settings_needing_restart(spec, state.running, on_disk.text or "")
        # A missing package may provide a library. WriteSettings always loads the libraries.
        new_values = validate.validate_settings(spec, names, load_libraries=not state.missing_packages)
        state = replace(state, new_values=new_values)
    return Server(spec, state)


def add_settings(request: ServerSpec, memory_mb: int, cores: int, version: tuple[int, int] | None) -> DesiredServer:
    """Return the request with the settings for this machine, which follow the header in `conf`."""
    installed = preload.read_installed_settings(request)
    request = shared_defaults.apply_time_zone(preload.apply_default(request, installed), installed)
    volumes = shared_defaults.list_volumes(request, installed)
    # Before the installation, assume the newest minor release.
    machine = settings.Machine(memory_mb, cores, version or (int(request.version), 99), min(volumes.values()))
    values = settings.compute_settings(request, machine)
    text = (request.conf.text or "") + shared_defaults.render_volumes(volumes) + settings.render_settings(values)
    return replace(
        DesiredServer(**vars(request)), conf=request.conf.with_text(text), settings=values, group_volumes=volumes
    )


def _add_sandbox(spec: DesiredServer) -> DesiredServer:
    """Return `spec` with the sandbox's drop-ins, which depend on the host's symbolic links."""
    if spec.writable_paths is None:
        return spec
    paths = sandbox.resolve_writable_paths(spec.data_dir, spec.writable_paths)
    drop_ins = [sandbox.describe_drop_in(spec.unit, sandbox.list_properties(paths))]
    if spec.patroni:
        # Patroni writes postgresql.conf.
        paths = sandbox.resolve_writable_paths(spec.data_dir, [*paths, spec.config_dir])
        drop_ins.append(sandbox.describe_drop_in(spec.patroni.unit, sandbox.list_properties(paths, has_watchdog=True)))
    # The backup services read the data directory.
    for unit in ("@.service", "-stanza.service"):
        drop_in = sandbox.describe_drop_in(f"cistern-citus-backup-{spec.cluster}{unit}", sandbox.VISIBLE_HOME)
        drop_ins.append(replace(drop_in, absent=not (spec.archive_command and sandbox.uses_home(paths))))
    return replace(spec, writable_paths=paths, files=[*spec.files, *drop_ins])


def _find_settings_needing_restart(spec: ServerSpec, running: RunningServer, text: str) -> list[str]:
    """Return the names of the settings that differ from the file's `text` and need a restart."""
    lines = set((spec.conf.text or "").splitlines()) ^ set(text.splitlines())
    names = {line.split(" = ")[0] for line in lines}
    return sorted(name for name, each in running.settings.items() if each.context == "postmaster" and name in names)


def _observe_server(spec: DesiredServer, version: tuple[int, int] | None) -> ServerState:
    data = inspect_data_directory(spec.data_dir)
    clusters = list_postgres_clusters(f"{spec.config_dir}/postgresql.conf")
    configured = inspect_data_directory(clusters[0].directory or spec.data_dir) if clusters else None
    names = [spec.unit, format_unit_name(spec.version, spec.cluster), logrotate.TIMER, disconnect.SOCKET]
    unit, patroni_unit, timer, socket = systemd.read_unit_states(names).values()
    state = ServerState(
        data=data,
        configured_data=configured,
        exists=bool(configured and (configured.is_initialized or data.is_initialized)),
        files=files.read_file_states(file.path for file in (spec.conf, *spec.files)),
        unit=unit,
        tls=certificate.observe_certificate(spec.tls),
        version=version,
        patroni=_observe_patroni(spec, patroni_unit, socket),
        free_bytes=fs.read_free_bytes(spec.data_dir),
        missing_packages=packages.find_missing_packages(spec.packages),
        has_locale=is_locale_installed(spec.database.locale),
        logrotate_timer=timer,
    )
    if writable := spec.writable_paths:
        directories = [file.path for file in spec.files if file.text is None]
        # A restart would not make a missing path writable.
        present = [path for path in writable if fs.exists(path) or path in directories]
        state = replace(
            state,
            data_outside=sandbox.find_data_outside(spec.data_dir, writable, SUPERUSER),
            blocked_paths=sandbox.find_blocked_paths(patroni_unit.pid or unit.pid, present),
        )
    if not state.exists:
        if configured and is_cloned_by_patroni(spec, state):
            return state
        # Leftover configuration files are moved away when the cluster is created.
        leftovers = [path for path in state.files if path.startswith(f"{spec.config_dir}/")]
        return replace(state, files={**state.files, **dict.fromkeys(leftovers)})
    if data.is_initialized:
        state = replace(state, start=_check_start(spec, state, patroni_unit))
    if _accepts_connections(spec, state):
        return _add_running_server(spec, state)
    return replace(state, metadata=None) if configured != data or data.has_databases else state


def _check_start(spec: DesiredServer, state: ServerState, patroni_unit: systemd.UnitState) -> StartCheck:
    repairable = [*startup.describe_log(spec.log_path), *describe_key_pair(SUPERUSER, spec.tls)]
    repairable.append(files.File(spec.data_dir, SUPERUSER, SUPERUSER, "0700"))
    pending = list_pending([spec.conf, *spec.files], state.files, spec.tls if state.tls.renewal else None)
    units, log = {spec.unit: state.unit}, spec.log_path
    if spec.patroni:
        # The takeover masks the other unit. PostgreSQL then logs to Patroni's journal.
        units, log = {spec.patroni.unit: patroni_unit}, "" if state.patroni.is_managed else log
    return startup.check_start(units, spec.config_dir, spec.data_dir, log, repairable, pending)


def _accepts_connections(spec: ServerSpec, state: ServerState) -> bool:
    if state.patroni.is_managed:
        return read_postmaster_status(spec.data_dir) == "ready"
    return state.unit.active in ("active", "reloading")


def _add_running_server(spec: DesiredServer, state: ServerState) -> ServerState:
    server = Server(spec, state)
    with server.connect() as session:
        running, database = _inspect_running_server(session), _inspect_database(session, spec)
    if database.locale and not is_locale_installed(database.locale):
        # PostgreSQL rejects connections to this database until the role has installed the locale.
        state = replace(state, metadata=None)
    elif database.exists:
        with server.connect(spec.database.name) as session:
            corrections = session.fetch_rows(access.Correction, settings.build_access_query(spec))
            database = replace(_add_extensions(session, database), corrections=[c.description for c in corrections])
            is_moving = bool(spec.patroni and database.library and not running.is_standby and is_moving_shards(session))
            patroni = replace(state.patroni, is_moving_shards=is_moving)
            if spec.patroni and database.library and not running.is_standby:
                state = replace(state, unlogged=unlogged.list_used_tables(session))
            state = replace(state, metadata=cluster.read_metadata(session), patroni=patroni)
    # A directory's time changes with its content.
    paths = [file.path for file in (spec.conf, *spec.files) if file.text is not None]
    return replace(
        state,
        running=running,
        database=database,
        needs_reload=files.is_any_modified_after(paths, running.loaded)
        or certificate.have_tls_files_changed_since(spec.tls, running.loaded)
        or is_patroni_reload_pending(spec),
        versions=_collect_versions(spec, state.version, running, database),
    )


def is_patroni_reload_pending(spec: ServerSpec) -> bool:
    """Whether a run has reloaded PostgreSQL, and was interrupted before Patroni could load a new certificate."""
    return bool(spec.patroni and systemd.read_reload_time(f"{spec.patroni.unit}.pending"))


def find_host_problems(spec: ServerSpec) -> list[Finding]:
    """Check that the OS user postgres can reach the data directory and Python has its libraries. Return the errors."""
    found = packages.check_python_libraries(["psycopg2", "cryptography"], ["python3-psycopg2", "python3-cryptography"])
    if reason := files.explain_inaccessible_parent(spec.data_dir, SUPERUSER):
        problem = f"{reason}; grant access (chmod o+x), or set another path"
        return [Finding("CITUS_DATA_DIR_INACCESSIBLE", problem, subject="citus_data_dir"), *found]
    return found


def is_on_network_file_system(path: str) -> bool:
    """Whether a path, which need not exist yet, is on a file system that several machines can mount."""
    existing = os.path.abspath(path)
    while not fs.exists(existing):
        existing = os.path.dirname(existing)
    command = ["findmnt", "--noheadings", "--output", "FSTYPE", "--target", existing]
    types = subprocess.run(command, capture_output=True, text=True, check=False).stdout.split()
    return any(each.startswith(NETWORK_FILE_SYSTEMS) for each in types)


def is_locale_installed(name: str) -> bool:
    """Whether the C library has a UTF-8 locale of this name. Without it, `locale` reports the charmap of C."""
    if name == BASE_LOCALE:
        return True
    done = subprocess.run(["/usr/bin/locale", "charmap"], capture_output=True, env={"LC_ALL": name}, check=False)
    return done.stdout.strip() == b"UTF-8"


def read_superuser_uid() -> int | None:
    try:
        return pwd.getpwnam(SUPERUSER).pw_uid
    except KeyError:
        return None


def read_installed_version(major: str) -> tuple[int, int] | None:
    """Return the installed PostgreSQL version as (major, minor), or None if it is not installed."""
    program = f"/usr/lib/postgresql/{major}/bin/postgres"
    if not fs.exists(program):
        return None
    output = subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout
    found = versions.parse(output.partition("(PostgreSQL) ")[2])
    return (found[0], found[1]) if len(found) > 1 else (int(major), 0)


def _inspect_running_server(session: client.Session) -> RunningServer:
    rows = session.fetch_rows(
        Setting,
        "SELECT name, coalesce(setting, '') AS setting, context, pending_restart, source, sourcefile, "
        "current_setting(name, true) AS shown FROM pg_settings",
    )
    by_name = {row.name: row for row in rows}
    return RunningServer(
        settings=by_name,
        version=by_name["server_version"].setting.split()[0],
        is_standby=session.is_in_recovery(),
        loaded=read_load_time(session),
    )


def read_load_time(session: client.Session) -> float:
    """Return the Unix time at which the session last loaded the configuration."""
    return session.fetch_value(float, "SELECT extract(epoch FROM pg_conf_load_time())::float8")


def _inspect_database(session: client.Session, spec: ServerSpec) -> DatabaseState:
    roles, query = spec.database.roles, "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = %s"
    owner = session.fetch_optional(str, query, [spec.database.name])
    locale = session.fetch_optional(str, "SELECT datcollate FROM pg_database WHERE datname = %s", [spec.database.name])
    observers = session.fetch_column(
        str,
        "SELECT rolname FROM pg_roles WHERE rolcanlogin AND (rolname = %s OR rolname = %s "
        "AND pg_has_role(oid, 'pg_monitor', 'MEMBER'))",
        [access.POOLER, access.EXPORTER],
    )
    rotation = determine_rotation(roles, read_roles(session, roles, spec.password))
    return DatabaseState(exists=owner is not None, owner=owner, locale=locale, role=rotation, observers=observers)


def _add_extensions(session: client.Session, database: DatabaseState) -> DatabaseState:
    rows = session.fetch_rows(
        ExtensionState,
        "SELECT name, installed_version, default_version FROM pg_available_extensions "
        "WHERE name IN ('citus', 'citus_columnar')",
    )
    database = replace(database, extensions={row.name: row for row in rows})
    return replace(database, library=session.fetch_value(str, "SELECT citus_version()") if database.has_citus else "")


def _collect_versions(
    request: ServerRequest, installed: tuple[int, int] | None, running: RunningServer, database: DatabaseState
) -> dict[str, tuple[str, str]]:
    """Return {component: (running version, installed version)} for PostgreSQL and Citus.

    In check mode, a pending upgrade counts as installed.
    """
    upgrades = {name: upgrade.candidate for name, upgrade in request.upgrades.items()}
    server = f"postgresql-{request.version}"
    new_version = versions.extract_upstream(upgrades.get(server, "")) or versions.to_text(installed or ())
    found = {"postgresql": (running.version, new_version)}
    if library := versions.extract_upstream(database.library.removeprefix("Citus ")):
        for name, package in packages.query_installed_packages([f"{server}-citus*"]).items():
            if new_version := versions.extract_upstream(upgrades.get(name, package.version)):
                found["citus"] = (library, new_version)
    return found


# -- Patroni


def _observe_patroni(spec: ServerSpec, unit: systemd.UnitState, socket: systemd.UnitState) -> PatroniState:
    is_running = unit.active in ("active", "reloading")
    return PatroniState(
        is_managed=is_running or unit.enabled == "enabled",
        is_running=is_running,
        is_socket_inactive=socket.active != "active",
        settings=read_patroni_settings(spec),
        control=read_control_data(spec) if spec.patroni else None,
        has_standby_signal=fs.exists(f"{spec.data_dir}/standby.signal"),
        has_configuration=fs.exists(f"{spec.config_dir}/postgresql.base.conf"),
    )


def read_patroni_settings(spec: ServerSpec) -> dict[str, object]:
    """Return the dynamic configuration that this node's Patroni has applied, or {}."""
    try:
        text = fs.read_text_or_empty(f"{spec.data_dir}/{PATRONI_SETTINGS_FILE}")
        return records.load(dict[str, object], json.loads(text))
    except ValueError:
        return {}


def read_control_data(spec: ServerSpec) -> ControlData | None:
    program = f"/usr/lib/postgresql/{spec.version}/bin/pg_controldata"
    if not (fs.exists(program) and fs.exists(f"{spec.data_dir}/global/pg_control")):
        return None
    with create_scratch_directory() as work:
        try:
            copy_input(f"{spec.data_dir}/global/pg_control", f"{work}/global/pg_control", SUPERUSER)
        except (FileNotFoundError, PermissionError):
            return None
        with Process([program, "."], work, SUPERUSER) as process:
            done = process.wait()
    if done.returncode:
        return None
    values = dict(re.findall(r"^(.+?)(?: setting)?: +(\d+)$", done.stdout, re.MULTILINE))
    limits = {name: int(values[key]) for name, key in STANDBY_LIMITS.items()}
    return ControlData(values["Database system identifier"], limits)


def is_moving_shards(session: client.Session) -> bool:
    """Whether the connected primary runs a rebalance, or is the source or target of a shard move."""
    return session.fetch_value(bool, _SHARD_MOVE_QUERY) or bool(cluster.find_rebalance_job(session))
