"""The observed state of a Citus node's PostgreSQL server."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...host.certificate import CertificateState
from ...host.files import FileState
from ...host.startup import StartCheck
from ...host.systemd import UnitState
from ..data_directory import DataDirectory
from ..password.spec import Rotation
from ..state import Metadata
from .spec import ServerSpec

# {setting: its name in pg_controldata}. A standby does not start with lower values than its primary has.
STANDBY_LIMITS = {
    "max_connections": "max_connections",
    "max_prepared_transactions": "max_prepared_xacts",
    "max_locks_per_transaction": "max_locks_per_xact",
    "max_worker_processes": "max_worker_processes",
    "max_wal_senders": "max_wal_senders",
}


@dataclass(frozen=True)
class Setting:
    """A row of pg_settings."""

    name: str
    setting: str
    # The value with its unit.
    shown: str | None = None
    context: str = ""
    pending_restart: bool = False
    source: str = ""
    sourcefile: str | None = None


@dataclass(frozen=True)
class RunningServer:
    settings: dict[str, Setting]
    version: str
    is_standby: bool = False
    # Unix time of the last configuration load.
    loaded: float = 0


@dataclass(frozen=True)
class ExtensionState:
    """A row of pg_available_extensions."""

    name: str
    installed_version: str | None = None
    default_version: str | None = None


@dataclass(frozen=True)
class DatabaseState:
    """The application's database. The defaults also describe the database of a stopped server."""

    exists: bool = False
    owner: str | None = None
    # None if the owner's role does not exist.
    role: Rotation | None = None
    # The roles of the exporter and of PgBouncer.
    observers: list[str] = field(default_factory=list)
    # citus and citus_columnar, if a package provides them.
    extensions: dict[str, ExtensionState] = field(default_factory=dict)
    # The result of citus_version(), or "" without the extension.
    library: str = ""
    # LC_COLLATE, or None without the database.
    locale: str | None = None
    # The descriptions of the pending changes to the roles' privileges and settings; see access.py.
    corrections: list[str] = field(default_factory=list)

    @property
    def has_citus(self) -> bool:
        return "citus" in self.extensions and bool(self.extensions["citus"].installed_version)


@dataclass(frozen=True)
class ControlData:
    """Values from pg_controldata."""

    system_id: str
    # {setting: its value on the primary}, for the settings that must not be lower on a standby.
    limits: dict[str, int]


@dataclass(frozen=True)
class PatroniState:
    # Whether the Patroni unit is enabled or running. Patroni then runs the server instead of the postgresql@ unit.
    is_managed: bool = False
    is_running: bool = False
    # Patroni's unit starts disconnect.SOCKET only when it starts itself.
    is_socket_inactive: bool = False
    # The dynamic configuration that this node has applied. It can have any of Patroni's settings.
    settings: dict[str, object] = field(default_factory=dict)
    # None without an initialized data directory.
    control: ControlData | None = None
    has_standby_signal: bool = False
    # Whether postgresql.conf is the one that Patroni has written.
    has_configuration: bool = False
    is_moving_shards: bool = False


@dataclass(frozen=True)
class ServerState:
    # The directories named by the inventory and by the server's configuration, if there is one.
    data: DataDirectory
    configured_data: DataDirectory | None
    # Whether the cluster has both a configuration and a data directory.
    exists: bool
    files: dict[str, FileState | None]
    unit: UnitState
    tls: CertificateState
    # (major, minor) of the installed server.
    version: tuple[int, int] | None = None
    patroni: PatroniState = field(default_factory=PatroniState)
    # None if a stopped server has databases.
    metadata: Metadata | None = field(default_factory=Metadata)
    free_bytes: int = 0
    # None if the server is not running.
    running: RunningServer | None = None
    # Whether a file changed after the last reload, because a run was interrupted.
    needs_reload: bool = False
    database: DatabaseState = field(default_factory=DatabaseState)
    # New values, as parsed by the installed server, of changed settings that need a restart.
    new_values: dict[str, str] = field(default_factory=dict)
    # {component: (running version, installed version)}
    versions: dict[str, tuple[str, str]] = field(default_factory=dict)
    # Tablespace and WAL directories that are not in writable_paths.
    data_outside: list[str] = field(default_factory=list)
    # The writable_paths that are read-only for the running service.
    blocked_paths: list[str] = field(default_factory=list)
    # Those of the Spec's `packages` that are not installed yet.
    missing_packages: list[str] = field(default_factory=list)
    # Whether the C library has the Spec's locale.
    has_locale: bool = True
    start: StartCheck = field(default_factory=StartCheck)
    logrotate_timer: UnitState = field(default_factory=UnitState)
    # The unlogged tables with data on this node, if it is a primary with high availability.
    unlogged: list[str] = field(default_factory=list)


def is_cloned_by_patroni(spec: ServerSpec, state: ServerState) -> bool:
    """Whether this node, if its data directory is empty, gets its data from the primary through Patroni."""
    return spec.patroni is not None and (state.patroni.is_managed or not spec.patroni.is_primary)


def predict_limits_after_restart(spec: ServerSpec, state: ServerState) -> dict[str, str]:
    """Return the values that max_connections and similar limits would have after Patroni restarts the server.

    Patroni starts a standby with at least the primary's values (ConfigHandler.effective_configuration), so
    pg_settings.pending_restart does not show whether a restart would change them. Without Patroni, the result is {}.
    """
    if not (spec.patroni and state.patroni.is_managed and state.running):
        return {}
    parameters, control = spec.patroni.settings.postgresql.parameters, state.patroni.control
    floors = control.limits if control and state.running.is_standby else {}
    return {name: str(max(int(parameters[name]), floors.get(name, 0))) for name in STANDBY_LIMITS}


def would_restart_lower_limits(spec: ServerSpec, state: ServerState) -> bool:
    """Whether this node is a primary on which a restart would lower max_connections or a similar limit.

    A standby cannot run with lower limits than its primary, so the primary must restart first, without a switchover.
    """
    if not state.running or state.running.is_standby:
        return False
    limits = predict_limits_after_restart(spec, state)
    return any(int(value) < int(state.running.settings[name].setting) for name, value in limits.items())
