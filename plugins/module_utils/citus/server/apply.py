"""Run the steps that plan.py produces for a node's PostgreSQL server."""

import contextlib
import os
import signal
import subprocess
import time

from ...host import certificate, files, fs, systemd, systemd
from ...host.codes import strip_error_code
from ...host.errors import ConfigRejected
from ...host.findings import Finding
from .. import client, sandbox
from ..patroni import apply as patroni
from ..patroni.drift import is_cloned_by_patroni, is_managed
from ..patroni.observe import read_postmaster_status
from . import rollback, validate
from .contract import Have, Step, Want
from .observe import USER, connect_to_local_database, format_unit_name, get_config_dir

READY_SECONDS, CREATE_SECONDS = 60, 600


def apply_server_step(step: Step, want: Want, have: Have) -> None:
    """Apply one planned change to a Citus node's PostgreSQL server, such as writing a file, a reload or a restart."""
    do = step["do"]
    if do == "create cluster":
        _create_cluster(want, have)
    elif do == "create configuration":
        _create_standby_configuration(want)
    elif do == "start patroni":
        patroni.start_patroni(want)
    elif do == "store settings" and want["patroni"]:
        patroni.store_settings(want, want["patroni"]["settings"])
    elif do in ("write", "remove"):
        # PostgreSQL cannot validate settings without a data directory, which a new standby does not have yet.
        if step["path"] == want["conf"]["path"] and (have["exists"] or not is_cloned_by_patroni(want, have)):
            # Validate here too, because a new cluster did not exist at planning time.
            validate.validate_settings(want, [])
            rollback.back_up_settings(want, have)
        files.write_managed_file(_find_file_for_step(step, want))
        if step["path"].startswith(sandbox.UNIT_DIR):
            systemd.run_systemctl("daemon-reload")
    elif do == "certificate":
        certificate.install_certificate_and_key(want["tls"], USER)
    elif do == "start":
        _start_or_roll_back("start", want, have)
    elif do == "reload":
        _reload_config_or_roll_back(want, have)
    elif do == "restart":
        # After an upgrade, the installed libraries differ from the loaded ones.
        validate.validate_settings(want, [])
        if want.get("writable_paths"):
            # An interrupted run may have written a drop-in without this.
            systemd.run_systemctl("daemon-reload")
        if is_managed(have):
            _restart_through_patroni_or_roll_back(want, have)
            if _has_outdated_sandbox(want, have):
                patroni.restart_service(want)
        else:
            _start_or_roll_back("restart", want, have)


def _has_outdated_sandbox(want: Want, have: Have) -> bool:
    """Whether Patroni's sandbox, which PostgreSQL inherits, differs from the one that Patroni would get now."""
    unit = want["patroni"]["unit"] if want["patroni"] else ""
    started = systemd.read_unit_state(unit)["started"]
    return bool(have["blocked_paths"]) or files.is_any_modified_after([sandbox.format_drop_in_path(unit)], started)


def _restart_through_patroni_or_roll_back(want: Want, have: Have):
    try:
        patroni.restart_member(want, have)
    except RuntimeError as error:
        if read_postmaster_status(want) or not revert_settings(want, have):
            raise
        # Patroni keeps trying to start the server.
        patroni.wait_until_member_is_ready(want)
        raise _make_rollback_error(error) from error


def revert_settings(want: Want, have: Have) -> bool:
    """Roll back the PostgreSQL configuration files and, with Patroni, the settings in etcd.

    Return whether any file was restored.
    """
    is_restored = rollback.restore_previous_settings(want, have)
    if is_restored and is_managed(have):
        patroni.restore_parameters(want)
    return is_restored


def _start_and_wait_ready(action, want: Want, have: Have):
    systemd.start_or_restart_unit(action, format_unit_name(want), _get_log_path(want))
    _wait_until_accepting_connections(want, have)


def _start_or_roll_back(action, want: Want, have: Have):
    try:
        _start_and_wait_ready(action, want, have)
    except RuntimeError as error:
        if read_postmaster_status(want) in ("starting", "stopping") or not rollback.restore_previous_settings(
            want, have
        ):
            raise
        try:
            _start_and_wait_ready("restart", want, have)
        except RuntimeError as second_error:
            raise RuntimeError(
                Finding(
                    "CITUS_ROLLBACK_FAILED",
                    "The server starts with neither the new configuration "
                    f"({strip_error_code(error)}) nor the previous one ({strip_error_code(second_error)})",
                )
            ) from error
        raise _make_rollback_error(error) from error


def _make_rollback_error(error):
    return RuntimeError(
        "[CITUS_CONFIG_ROLLED_BACK] The new configuration failed; the server runs the previous one: "
        f"{strip_error_code(error)}"
    )


def get_old_data_directory_prefix(have: Have) -> str:
    """Return the path prefix for renaming a replaced data directory. The caller appends a timestamp."""
    return f"{have['data']['path']}.replaced-"


def _get_log_path(want: Want):
    return f"/var/log/postgresql/postgresql-{want['version']}-{want['cluster']}.log"


def _find_file_for_step(step: Step, want: Want):
    return next(file for file in [want["conf"], *want["files"]] if file["path"] == step["path"])


def _create_cluster(want: Want, have: Have):
    """Run pg_createcluster. A leftover data directory is renamed first, so that its configuration is not read."""
    if have["unit"]["active"] not in ("inactive", "failed"):
        # A server that has lost its data directory cannot shut down cleanly.
        if have["unit"]["pid"]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(have["unit"]["pid"], signal.SIGQUIT)
        systemd.run_systemctl("stop", format_unit_name(want))
    if have["data"]["has_files"]:
        fs.rename(have["data"]["path"], f"{get_old_data_directory_prefix(have)}{int(time.time())}")
        fs.mkdir(have["data"]["path"], 0o700)  # citus_data_dir may be a symbolic link to it.
    _run_pg_createcluster(want, want["data_dir"])


def _create_standby_configuration(want: Want):
    """Create a new standby's PostgreSQL configuration directory, and an empty data directory for Patroni to fill."""
    systemd.run_systemctl("mask", format_unit_name(want))
    with fs.temporary_directory("cistern-standby-") as work:
        fs.set_attributes(work, mode=0o755)
        _run_pg_createcluster(want, f"{work}/data")
    setting = ["pg_conftool", want["version"], want["cluster"], "set", "data_directory", want["data_dir"]]
    _run_as_postgres(setting)
    _hand_over_directory(want["data_dir"], 0o700)


def _hand_over_directory(path: str, mode: int) -> None:
    fs.makedirs(path)
    fs.set_attributes(path, fs.get_owner(USER), mode)


def _run_as_postgres(command: list[str]) -> None:
    """Run a program of postgresql-common. As root, it would follow the links that postgres has planted."""
    done = subprocess.run(
        ["runuser", "-u", USER, "--", *command], capture_output=True, text=True, cwd="/", timeout=CREATE_SECONDS
    )
    if done.returncode:
        raise RuntimeError(
            Finding("CITUS_CLUSTER_CREATE_FAILED", f"{command[0]} failed: {(done.stderr or done.stdout).strip()}")
        )


def _run_pg_createcluster(want: Want, data_dir):
    path = get_config_dir(want)
    if fs.isdir(path):
        # postgresql-common would start any directory that contains a postgresql.conf as a cluster at boot.
        with contextlib.suppress(FileNotFoundError):
            fs.rename(f"{path}/postgresql.conf", f"{path}/postgresql.conf.replaced")
        fs.rename(path, f"{path}.before-cistern-{int(time.time())}")
    command = ["pg_createcluster", want["version"], want["cluster"], "--datadir", data_dir]
    command += ["--port", str(want["port"]), "--locale", "C.UTF-8", "--encoding", "UTF8", "--start-conf", "auto"]
    command += ["--", "--data-checksums", "--auth-local=peer", "--auth-host=scram-sha-256"]
    _hand_over_directory(data_dir, 0o700)
    _hand_over_directory(os.path.dirname(path), 0o755)
    _run_as_postgres(command)
    # pg_createcluster sets this group only if root runs it.
    fs.set_attributes(_get_log_path(want), fs.get_owner(USER, "adm"))
    # A systemd generator creates the cluster's unit.
    systemd.run_systemctl("daemon-reload")


def _reload_config_or_roll_back(want: Want, have: Have):
    """Reload the configuration. Roll it back if pg_hba.conf is invalid or new sessions fail."""
    with connect_to_local_database(want, have) as connection:
        wrong = client.fetch_rows(
            connection, "SELECT line_number AS line, error FROM pg_hba_file_rules WHERE error IS NOT NULL ORDER BY 1"
        )
        if wrong:
            rollback.restore_previous_settings(want, have)
            errors = "; ".join(f"line {each['line']}: {each['error']}" for each in wrong)
            raise ConfigRejected(Finding("CITUS_HBA_REJECTED", f"PostgreSQL rejects the new pg_hba.conf: {errors}"))
        _reload_config_and_wait(connection)
        try:
            with connect_to_local_database(want, have):
                pass
        except client.Error as error:
            if not rollback.restore_previous_settings(want, have):
                raise
            _reload_config_and_wait(connection)
            raise _make_rollback_error(error) from error
        if want.get("patroni") and have["patroni"]["is_running"]:
            # Patroni ignores a new certificate in a reload that finds its own file changed (Patroni.reload_config).
            for _reload in range(2 if have["tls"]["why"] else 1):
                _reload_config_and_wait(connection, want["patroni"])


def _reload_config_and_wait(connection, service=None):
    """Reload the PostgreSQL configuration and wait until the reload has happened.

    If `service` is given, reload that Patroni service instead. Patroni then reloads PostgreSQL.
    """
    before = client.fetch_value(connection, "SELECT pg_conf_load_time()")
    if service:
        systemd.run_systemctl("daemon-reload")
        systemd.run_systemctl("reload", service["unit"])
    else:
        client.execute_statement(connection, "SELECT pg_reload_conf()")
    until = time.monotonic() + 10 + (service["settings"]["ttl"] if service else 0)
    while client.fetch_value(connection, "SELECT pg_conf_load_time()") == before:
        if time.monotonic() > until:
            raise RuntimeError(
                Finding("CITUS_RELOAD_TIMEOUT", "The server did not reload its configuration; check its log")
            )
        time.sleep(0.05)


def _wait_until_accepting_connections(want: Want, have: Have):
    until = time.monotonic() + READY_SECONDS
    while True:
        try:
            with connect_to_local_database(want, have):
                return
        except (client.Error, client.Absent) as error:
            if time.monotonic() > until:
                raise RuntimeError(
                    Finding(
                        "CITUS_START_TIMEOUT",
                        f"{want['cluster']} is not ready after {READY_SECONDS} s: {strip_error_code(error)}",
                    )
                ) from error
            time.sleep(0.2)
