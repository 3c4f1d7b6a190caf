"""Create, start, reload and restart a node's PostgreSQL server. A configuration that fails is rolled back."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import time
from dataclasses import dataclass

from ...host import certificate, files, fs, progress, systemd, wait
from ...host.errors import ConfigRejected
from ...host.findings import Finding
from .. import client, sandbox
from ..data_directory import read_postmaster_status, read_recovery_work
from ..errors import Absent, Error, describe_error, format_error
from ..patroni.spec import PatroniSpec, format_launcher_path
from ..spec import SUPERUSER
from .observe import Server, is_patroni_reload_pending, read_load_time
from .patroni import Patroni
from .rollback import restore_previous_settings
from .spec import BASE_LOCALE, ServerSpec
from .state import ServerState

READY_SECONDS, CREATE_SECONDS = 60, 600
# dpkg rewrites this file when it installs a version. The package's own files keep the time of its build.
PATRONI_PACKAGE_LIST = "/var/lib/dpkg/info/patroni.list"


def get_old_data_directory_prefix(state: ServerState) -> str:
    """Return the path prefix for renaming a replaced data directory. The caller appends a timestamp."""
    return f"{state.data.path}.replaced-"


def create_cluster(spec: ServerSpec, state: ServerState) -> None:
    """Run pg_createcluster. A leftover data directory is renamed first, so that its configuration is not read."""
    if state.unit.active not in ("inactive", "failed"):
        # A server that has lost its data directory cannot shut down cleanly.
        if state.unit.pid:
            with contextlib.suppress(ProcessLookupError):
                os.kill(state.unit.pid, signal.SIGQUIT)
        systemd.run_systemctl("stop", spec.unit)
    if state.data.has_files:
        fs.rename(state.data.path, f"{get_old_data_directory_prefix(state)}{int(time.time())}")
        fs.mkdir(state.data.path, 0o700)  # citus_data_dir may be a symbolic link to it.
    _run_pg_createcluster(spec, spec.data_dir)


def create_standby_configuration(spec: ServerSpec) -> None:
    """Create a new standby's PostgreSQL configuration directory, and an empty data directory for Patroni to fill."""
    systemd.run_systemctl("mask", spec.unit)
    with fs.temporary_directory("cistern-standby-") as work:
        fs.set_attributes(work, mode=0o755)
        _run_pg_createcluster(spec, f"{work}/data")
    _run_as_postgres(["pg_conftool", spec.version, spec.cluster, "set", "data_directory", spec.data_dir])
    _hand_over_directory(spec.data_dir, 0o700)


def _hand_over_directory(path: str, mode: int) -> None:
    fs.makedirs(path)
    fs.set_attributes(path, fs.get_owner(SUPERUSER), mode)


def _run_as_postgres(command: list[str]) -> None:
    """Run a program of postgresql-common. As root, it would follow the links that postgres has planted."""
    done = subprocess.run(
        ["runuser", "-u", SUPERUSER, "--", *command],
        capture_output=True,
        text=True,
        cwd="/",
        timeout=CREATE_SECONDS,
        check=False,
    )
    if done.returncode:
        raise RuntimeError(
            Finding("CITUS_CLUSTER_CREATE_FAILED", f"{command[0]} failed: {(done.stderr or done.stdout).strip()}")
        )


def _run_pg_createcluster(spec: ServerSpec, data_dir: str) -> None:
    path = spec.config_dir
    if fs.isdir(path):
        # postgresql-common would start any directory that contains a postgresql.conf as a cluster at boot.
        with contextlib.suppress(FileNotFoundError):
            fs.rename(f"{path}/postgresql.conf", f"{path}/postgresql.conf.replaced")
        fs.rename(path, files.choose_backup_path(path))
    command = ["pg_createcluster", spec.version, spec.cluster, "--datadir", data_dir]
    command += ["--port", str(spec.port), "--locale", BASE_LOCALE, "--encoding", "UTF8", "--start-conf", "auto"]
    command += ["--", "--data-checksums", "--auth-local=peer", "--auth-host=scram-sha-256"]
    _hand_over_directory(data_dir, 0o700)
    _hand_over_directory(os.path.dirname(path), 0o755)
    _run_as_postgres(command)
    # pg_createcluster sets this group only if root runs it.
    fs.set_attributes(spec.log_path, fs.get_owner(SUPERUSER, "adm"))
    # A systemd generator creates the cluster's unit.
    systemd.run_systemctl("daemon-reload")


def revert_settings(server: Server) -> bool:
    """Roll back the configuration files and, with Patroni, the settings in etcd. Return whether a file was restored."""
    is_restored = restore_previous_settings(server.spec, server.state)
    if is_restored and server.state.patroni.is_managed:
        Patroni(server).restore_parameters()
    return is_restored


def restart_through_patroni_or_roll_back(server: Server) -> None:
    patroni = Patroni(server)
    try:
        patroni.restart_server()
    except RuntimeError as error:
        if read_postmaster_status(server.spec.data_dir) or not revert_settings(server):
            raise
        # Patroni keeps trying to start the server.
        patroni.wait_until_ready()
        raise _make_rollback_error(error) from error
    # PostgreSQL inherits Patroni's sandbox, which may differ from the one that Patroni would get now. Nothing else
    # restarts Patroni after an update of its package.
    started = systemd.read_unit_state(patroni.spec.unit).started
    read_at_start = [sandbox.format_drop_in_path(patroni.spec.unit), format_launcher_path(patroni.spec.config)]
    if server.state.blocked_paths or files.is_any_modified_after([*read_at_start, PATRONI_PACKAGE_LIST], started):
        patroni.restart_service()


def start_or_roll_back(operation: str, server: Server) -> None:
    """Start or restart the server's own unit."""
    try:
        _start_and_wait_until_ready(operation, server)
    except RuntimeError as error:
        is_busy = read_postmaster_status(server.spec.data_dir) in ("starting", "stopping")
        if is_busy or not restore_previous_settings(server.spec, server.state):
            raise
        try:
            _start_and_wait_until_ready("restart", server)
        except RuntimeError as second_error:
            raise RuntimeError(systemd.explain_failed_rollback("CITUS_ROLLBACK_FAILED", error, second_error)) from error
        raise _make_rollback_error(error) from error


def _start_and_wait_until_ready(operation: str, server: Server) -> None:
    systemd.start_or_restart_unit(operation, server.spec.unit, server.spec.log_path)
    directory = server.spec.data_dir
    for _elapsed in progress.follow(lambda: {"": read_recovery_work(directory)}, READY_SECONDS, 0.2, sample_seconds=5):
        if not (error := _try_to_connect(server)):
            return
        reason = format_error(error)
    problem = f"{server.spec.cluster} is not ready after {READY_SECONDS} s without progress"
    raise RuntimeError(Finding("CITUS_START_TIMEOUT", f"{problem}: {reason}")) from error


def _try_to_connect(server: Server) -> Exception | None:
    try:
        with server.connect():
            return None
    except (Error, Absent) as error:
        return error


def _make_rollback_error(error: Exception) -> RuntimeError:
    cause = describe_error(error)
    problem = f"{cause.problem.removesuffix('.')}. The new configuration failed, and the server runs the previous one"
    return RuntimeError(Finding("CITUS_CONFIG_ROLLED_BACK", problem, cause.remedy, subject=cause.subject))


@dataclass(frozen=True)
class _HbaError:
    line_number: int | None
    error: str


def reload_or_roll_back(server: Server) -> None:
    """Reload the configuration. Roll it back if pg_hba.conf is invalid or new sessions fail."""
    spec, state = server.spec, server.state
    is_unloaded = state.running and certificate.have_tls_files_changed_since(spec.tls, state.running.loaded)
    has_new_certificate = state.tls.renewal or is_unloaded or is_patroni_reload_pending(spec)
    if spec.patroni and has_new_certificate:
        systemd.record_reload_time(f"{spec.patroni.unit}.pending", time.time())
    with server.connect() as session:
        query = "SELECT line_number, error FROM pg_hba_file_rules WHERE error IS NOT NULL ORDER BY 1"
        if rows := session.fetch_rows(_HbaError, query):
            restore_previous_settings(spec, state)
            errors = "; ".join(f"line {row.line_number}: {row.error}" for row in rows)
            raise ConfigRejected(Finding("CITUS_HBA_REJECTED", f"PostgreSQL rejects the new pg_hba.conf: {errors}"))
        _reload_and_wait(session)
        try:
            with server.connect():
                pass
        except Error as error:
            if not restore_previous_settings(spec, state):
                raise
            _reload_and_wait(session)
            raise _make_rollback_error(error) from error
        if spec.patroni and state.patroni.is_running:
            # Patroni ignores a new certificate in a reload that finds its own file changed (Patroni.reload_config).
            for _reload in range(2 if has_new_certificate else 1):
                _reload_and_wait(session, spec.patroni)
    if spec.patroni and has_new_certificate:
        systemd.record_reload_time(f"{spec.patroni.unit}.pending", 0)


def _reload_and_wait(session: client.Session, patroni: PatroniSpec | None = None) -> None:
    """Reload the PostgreSQL configuration and wait until the reload has happened.

    If `patroni` is given, reload that service instead. Patroni then reloads PostgreSQL.
    """
    before = read_load_time(session)
    if patroni:
        systemd.run_systemctl("daemon-reload")
        systemd.run_systemctl("reload", patroni.unit)
    else:
        session.execute("SELECT pg_reload_conf()")
    if not wait.until(lambda: read_load_time(session) != before, 10 + (patroni.settings.ttl if patroni else 0), 0.05):
        raise RuntimeError(
            Finding("CITUS_RELOAD_TIMEOUT", "The server did not reload its configuration; check its log")
        )
