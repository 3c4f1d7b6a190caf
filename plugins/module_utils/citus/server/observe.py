"""Inspect a Citus node: packages, database cluster, files, certificate and running server. Read-only."""

from __future__ import annotations

import contextlib
import re
import subprocess

from ...host import certificate, files, files, fs, packages, systemd
from ...host import facts as machine
from ...host.claims import postgresql
from .. import client, data_directory, membership, roles, sandbox
from ..cluster import read_metadata
from ..patroni import observe as patroni
from ..patroni.drift import is_cloned_by_patroni
from .contract import Database, FoundDatabase, Have, Request, Running

ETC, SOCKETS, USER = "/etc/postgresql", "/var/run/postgresql", "postgres"


def format_unit_name(want: Request) -> str:
    return f"postgresql@{want['version']}-{want['cluster']}.service"


def get_config_dir(want: Request) -> str:
    """Return the cluster's configuration directory."""
    return f"{ETC}/{want['version']}/{want['cluster']}"


def read_server_state(want: Request) -> Have:
    """Return the node's observed state. `running` is None if the server is not running."""
    facts = machine.gather_host_facts(want["packages"], want["other_files"], want.get("claims"))
    paths = [want["conf"]["path"], *[file["path"] for file in want["files"]]]
    data = data_directory.inspect_data_directory(want["data_dir"])
    clusters = postgresql.list_postgres_clusters(f"{get_config_dir(want)}/postgresql.conf")
    configured = (
        data_directory.inspect_data_directory(clusters[0]["directory"] or want["data_dir"]) if clusters else None
    )
    units = systemd.read_unit_states(
        [format_unit_name(want), patroni.format_unit_name(want["version"], want["cluster"])]
    )
    unit, patroni_unit = units.values()
    have: Have = {
        "facts": facts,
        "version": read_installed_version(want["version"]),
        "exists": bool(configured and (configured["is_initialized"] or data["is_initialized"])),
        "data": data,
        "configured_data": configured,
        "metadata": membership.EMPTY,
        "files": files.read_file_states(paths),
        "unit": unit,
        "patroni": patroni.read_patroni_state(want, patroni_unit),
        "tls": certificate.check_certificate_and_ca_bundle(want["tls"]),
        "free_bytes": fs.read_free_bytes(want["data_dir"]),
        "running": None,
        "unread": False,
        "database": None,
        "meant": {},
        "versions": {},
        "data_outside": [],
        "blocked_paths": [],
    }
    # A directory's time changes with its content.
    directories_wanted = [file["path"] for file in want["files"] if file["content"] is None]
    if writable := want.get("writable_paths"):
        have["data_outside"] = sandbox.find_data_outside(want["data_dir"], writable, USER)
        # A restart would not make a missing path writable.
        present = [path for path in writable if fs.exists(path) or path in directories_wanted]
        have["blocked_paths"] = sandbox.find_blocked_paths(patroni_unit["pid"] or unit["pid"], present)
    if not have["exists"]:
        if not (configured and is_cloned_by_patroni(want, have)):
            # Leftover configuration files are moved away when the cluster is created.
            have["files"].update({path: None for path in paths if path.startswith(f"{get_config_dir(want)}/")})
    elif _accepts_connections(want, have):
        with connect_to_local_database(want, have) as connection:
            running = have["running"] = _inspect_running_server(connection)
            database = have["database"] = _inspect_database(connection, want["database"])
        if database["exists"]:
            with connect_to_local_database(want, have, want["database"]["name"]) as connection:
                database["extensions"], database["library"] = _inspect_extensions(connection)
                have["metadata"] = read_metadata(connection)
                if want["patroni"] and database["library"] and not running["standby"]:
                    have["patroni"]["is_moving_shards"] = patroni.is_moving_shards(connection)
        have["unread"] = files.is_any_modified_after(
            {*paths} - {*directories_wanted}, running["loaded"]
        ) or certificate.have_tls_files_changed_since(want["tls"], running["loaded"])
        have["versions"] = _collect_versions(want, have, running, database)
    elif configured != data or data["has_databases"]:
        have["metadata"] = None
    return have


def _accepts_connections(want: Request, have: Have) -> bool:
    if have["patroni"]["is_managed"]:
        return patroni.read_postmaster_status(want) == "ready"
    return have["unit"]["active"] in ("active", "reloading")


def find_host_problems(want: Request) -> list[str]:
    """Check that the OS user postgres can reach the data directory and Python has its libraries. Return the errors."""
    text = files.explain_inaccessible_parent(want["data_dir"], USER)
    found = (
        [f"[CITUS_DATA_DIR_INACCESSIBLE] citus_data_dir: {text}; grant access (chmod o+x), or set another path"]
        if text
        else []
    )
    packages = ["python3-psycopg2", "python3-cryptography"]
    return found + packages.check_python_libraries(["psycopg2", "cryptography"], packages)


def connect_to_local_database(want: Request, have: Have, database="postgres"):
    """Return a context manager that yields a connection to the local server and closes it."""
    connection_args = {"port": find_current_port(want, have), "socket_dir": SOCKETS, "user": USER, "database": database}
    return contextlib.closing(client.connect_to_local_server({**connection_args, **client.OBSERVE_TIMEOUT}))


def read_installed_version(major) -> tuple[int, int] | None:
    """Return the installed PostgreSQL version as (major, minor), or None if it is not installed."""
    program = f"/usr/lib/postgresql/{major}/bin/postgres"
    if not fs.exists(program):
        return None
    output = subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout
    found = re.search(r"(\d+)\.(\d+)", output)
    return (int(found[1]), int(found[2])) if found else (int(major), 0)


def find_current_port(want: Request, have: Have) -> int:
    """Return the port that the server uses now. A new port in the inventory takes effect only after a restart."""
    on_disk = have["files"].get(want["conf"]["path"])
    text = (on_disk["text"] if on_disk else None) or ""
    for line in _read_postmaster_port(want):
        return int(line)
    found = re.search(r"^port = (\d+)$", text, re.MULTILINE)
    return int(found[1]) if found else want["port"]


def _read_postmaster_port(want: Request):
    """Yield the port from line 4 of postmaster.pid, if the file exists."""
    try:
        with fs.open(f"{want['data_dir']}/postmaster.pid", encoding="utf-8") as file:
            yield file.read().splitlines()[3]
    except (OSError, IndexError):
        return


def _inspect_running_server(connection) -> Running:
    rows = client.fetch_rows(
        connection,
        "SELECT name, setting, unit, context, pending_restart, source, sourcefile, "
        "current_setting(name, true) AS shown FROM pg_settings",
    )
    [state] = client.fetch_rows(
        connection, "SELECT pg_is_in_recovery() AS standby, extract(epoch FROM pg_conf_load_time())::float8 AS loaded"
    )
    return {
        "settings": {row["name"]: row for row in rows},
        "version": next(row["setting"] for row in rows if row["name"] == "server_version").split()[0],
        "standby": state["standby"],
        "loaded": state["loaded"],
    }


def _inspect_database(connection, want: Database) -> FoundDatabase:
    """Return whether the application's database exists, its owner, and the state of its login roles.

    In the result, `role` has the password rotation state of the application's roles, and `observers` lists Cistern's
    monitoring roles.
    """
    databases = client.fetch_rows(
        connection, "SELECT pg_get_userbyid(datdba) AS owner FROM pg_database WHERE datname = %s", [want["name"]]
    )
    observers = client.fetch_rows(
        connection,
        "SELECT rolname AS name FROM pg_roles WHERE rolcanlogin AND rolname LIKE 'cistern-%' "
        "AND pg_has_role(oid, 'pg_monitor', 'MEMBER')",
    )
    return {
        "exists": bool(databases),
        "owner": databases[0]["owner"] if databases else None,
        "role": roles.determine_password_rotation_state(
            want["roles"], roles.read_role_login_state(connection, want["roles"], want["password"])
        ),
        "observers": [row["name"] for row in observers],
    }


def _inspect_extensions(connection) -> tuple[dict, str]:
    rows = client.fetch_rows(
        connection,
        "SELECT name, installed_version AS has, default_version AS offers FROM pg_available_extensions "
        "WHERE name IN ('citus', 'citus_columnar')",
    )
    found = {row["name"]: {"has": row["has"], "offers": row["offers"]} for row in rows}
    has_citus = found.get("citus", {}).get("has")
    return found, client.fetch_value(connection, "SELECT citus_version()") if has_citus else ""


def _collect_versions(
    want: Request, have: Have, running: Running, database: FoundDatabase
) -> dict[str, tuple[str, str]]:
    """Return {component: (running version, installed version)} for PostgreSQL and Citus.

    In check mode, a pending upgrade counts as installed.
    """
    upgrades = {name: upgrade["gets"] for name, upgrade in want["upgrades"].items()}
    server_version = parse_upstream_version(upgrades.get(f"postgresql-{want['version']}")) or ".".join(
        map(str, have["version"] or ())
    )
    found = {"postgresql": (running["version"], server_version)}
    library = parse_upstream_version((database.get("library") or "").removeprefix("Citus "))
    for name, package in have["facts"]["packages"].items():
        installed = parse_upstream_version(upgrades.get(name, package["version"]))
        if library and installed and name.startswith(f"postgresql-{want['version']}-citus"):
            found["citus"] = (library, installed)
    return found


def parse_upstream_version(version):
    """Return the upstream part of a package version: 13.2.1 for 13.2.1.citus-1, and 15.20 for 15.20-0+deb12u1."""
    found = re.match(r"(?:\d+:)?(\d+(?:\.\d+)*)", version or "")
    return found[1] if found else ""
