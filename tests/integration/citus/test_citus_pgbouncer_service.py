"""The role's PgBouncer files, run by the real program in front of a primary and a standby."""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import time

import citus_specs
import local_role
import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import access
from ansible_collections.cistern.core.plugins.plugin_utils.citus import pgbouncer_config
from certificates import Authority
from local_postgres import AS_OS_USER, OS_USER
from local_standby import restart_as_standby, run_primary_and_standby

PATH = f"{os.environ['PATH']}:/usr/sbin"


def wait_until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


class Pooler:
    """The service on one member. A test calls start() where systemd would restart it."""

    def __init__(self, server, mode):
        self.server, self.mode, self.process = server, mode, None
        self.authority, self.ca = Authority.unknown(), server.directory / "ca.crt"
        with socket.create_server((server.address, 0)) as probe:
            self.port = probe.getsockname()[1]
        self.write_files()

    def write_files(self, networks=("192.0.2.0/24", "2001:db8::/32", "127.0.0.0/8"), config=None, **variables):
        directory = self.server.directory
        variables |= {"citus_pgbouncer": True, "citus_user": "app", "citus_client_networks": list(networks)}
        shutil.rmtree(directory / "tls", ignore_errors=True)
        tls = self.authority.certificate_for(directory / "tls", address=self.server.address)
        os.chown(tls["sslkey"], OS_USER.pw_uid, -1)
        self.ca.write_text(self.authority.pem())
        values = {
            "citus_database": "chat",
            "citus_port": self.server.port,
            "citus_pgbouncer_port": self.port,
            "citus_pgbouncer_pool_mode": self.mode,
            "pool_size": 1,
            "config_path": str(directory / "cistern.ini"),
            "hba_path": str(directory / "cistern-hba.conf"),
            "settings": pgbouncer_config.resolve_settings(config or {}, self.mode, capacity=5),
            "socket_dir": str(directory),
            "runtime_dir": str(directory),
            "auth_user": access.POOLER,
            "addresses": self.server.address,
            "tls": {"certificate": tls["sslcert"], "key": tls["sslkey"]},
        }
        for name in ("cistern.ini", "cistern.sh", "cistern-check.sh"):
            file = {"path": name, "template": f"etc/pgbouncer/{name}.j2", "vars": values}
            (directory / name).write_text(local_role.render_file("citus", {}, file)["content"])
        registers = {"db1": {"__citus_check": citus_specs.dump_check([citus_specs.build_member("db1", True)])}}
        resolved = citus_specs.build_inventory({"db1": variables}, registers=registers)["db1"]
        rules = citus_specs.render(resolved, citus_specs.derive("pgbouncer", resolved)["files"], "-hba.conf")
        (directory / "cistern-hba.conf").write_text(rules)

    def start(self):
        command, environment = ["sh", self.server.directory / "cistern.sh"], {**os.environ, "PATH": PATH}
        self.process = subprocess.Popen(command, cwd="/", env=environment, start_new_session=True, **AS_OS_USER)

    def stop(self):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def check_files(self):
        command = ["sh", *(self.server.directory / name for name in ("cistern-check.sh", "cistern.ini"))]
        return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)

    def is_listening(self):
        with socket.socket() as probe:
            return probe.connect_ex((self.server.address, self.port)) == 0


@pytest.fixture(params=["session", "transaction"])
def poolers(request):
    """The poolers of the primary and the standby."""
    with run_primary_and_standby() as servers, contextlib.ExitStack() as cleanup:
        servers[0].sql("CREATE ROLE app LOGIN PASSWORD 'one'; CREATE ROLE other LOGIN PASSWORD 'one'")
        servers[0].sql("CREATE ROLE app_b LOGIN IN ROLE app; ALTER ROLE app_b SET role = app")
        servers[0].sql("CREATE DATABASE chat OWNER app")
        servers[0].sql(f'CREATE ROLE "{access.POOLER}" LOGIN')
        servers[0].sql(access.build_repair(access.build_query({}, 2000)), database="chat")
        servers[0].sql("ALTER ROLE CURRENT_USER RESET search_path")
        found = [Pooler(server, request.param) for server in servers]
        for pooler in found:
            hba = pooler.server.data_dir / "pg_hba.conf"
            hba.write_text(f"local all app,app_b,other scram-sha-256\n{hba.read_text()}")
            pooler.server.sql("SELECT pg_reload_conf()")
            pooler.authority = found[0].authority
            pooler.write_files()
            pooler.start()
            cleanup.callback(pooler.stop)
        wait_until(found[0].is_listening)
        yield found


def connect(*poolers, **overrides):
    options = {
        "host": ",".join(each.server.address for each in poolers),
        "port": ",".join(str(each.port) for each in poolers),
        "dbname": "chat",
        "user": "app",
        "password": "one",
        "sslmode": "verify-full",
        "sslrootcert": str(poolers[0].ca),
        "target_session_attrs": "read-write",
        "connect_timeout": 10,
    }
    connection = psycopg2.connect(**{**options, **overrides})
    connection.autocommit = True
    return contextlib.closing(connection)


def query(connection, statement="SELECT current_setting('port')::int"):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()[0]


def is_accepted(pooler, **overrides):
    try:
        with connect(pooler, target_session_attrs="any", **overrides):
            return True
    except psycopg2.OperationalError:
        return False


def test_pgbouncer_clients_reach_the_new_primary_after_each_switchover(poolers):
    for old, new in (poolers, poolers[::-1]):
        assert not new.is_listening()
        with connect(new, old) as connection:
            assert query(connection) == old.server.port
            restart_as_standby(old.server, new.server)
            old.process.wait(30)
            with pytest.raises(psycopg2.OperationalError):
                query(connection)
        old.start()
        new.server.sql("SELECT pg_promote()")
        wait_until(new.is_listening)
        with connect(old, new) as connection:
            assert query(connection) == new.server.port


def test_pgbouncer_admits_only_the_application_and_applies_changes_without_a_restart(poolers):
    pooler, server = poolers[0], poolers[0].server
    assert is_accepted(pooler)
    for overrides in (
        {"password": "wrong"},
        {"sslmode": "disable"},
        {"user": "other"},
        {"user": "app_b"},
        {"user": "app_b", "password": ""},
        {"user": server.user},
        {"dbname": "postgres"},
        {"dbname": "pgbouncer"},
        {"dbname": "pgbouncer", "user": "pgbouncer"},
    ):
        assert not is_accepted(pooler, **overrides), overrides

    for old, new, password in (("app", "app_b", "two"), ("app_b", "app", "three")):
        server.sql(f"ALTER ROLE {new} PASSWORD %s; ALTER ROLE {old} PASSWORD NULL", [password])
        assert not any(is_accepted(pooler, user=old, password=each) for each in ("one", "two"))
        for _ in range(2):  # The second client gets a server connection that has been reset.
            with connect(pooler, user=new, password=password) as connection:
                assert query(connection, "SELECT current_user") == "app"
        server.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = %s", [old])

    with connect(pooler, password="three") as connection:
        pooler.authority = Authority.unknown("Another CA")
        pooler.write_files()
        pooler.process.send_signal(signal.SIGHUP)
        wait_until(lambda: is_accepted(pooler, password="three"))
        assert query(connection) == server.port

    pooler.write_files(networks=["192.0.2.0/24"])
    pooler.process.send_signal(signal.SIGHUP)
    wait_until(lambda: not is_accepted(pooler, password="three"))
    assert pooler.is_listening()


@pytest.mark.parametrize("poolers", ["session"], indirect=True)
def test_pgbouncer_settings_are_checked_applied_and_reverted(poolers):
    pooler, options = poolers[0], "-c geqo=off"
    for config in ({"no_such_setting": 1}, {"max_client_conn": "many"}, {"client_tls_protocols": "none"}):
        pooler.write_files(config=config)
        checked = pooler.check_files()
        assert checked.returncode and next(iter(config)) in checked.stderr, checked.stderr
    for config in ({"ignore_startup_parameters": "options"}, {}):
        pooler.write_files(config=config)
        assert pooler.check_files().returncode == 0
        pooler.process.send_signal(signal.SIGHUP)
        wait_until(lambda config=config: is_accepted(pooler, options=options) == bool(config))
        assert is_accepted(pooler)


@pytest.mark.parametrize("poolers", ["session"], indirect=True)
def test_other_users_keep_exactly_their_access_through_pgbouncer(poolers):
    pooler, server = poolers[0], poolers[0].server
    server.sql("CREATE TABLE notes (id int); GRANT SELECT ON notes TO other", database="chat")
    user, here, elsewhere = {"name": "other", "password": "one"}, "127.0.0.0/8", "192.0.2.0/24"
    rule, local = {"user": "other", "address": here}, {"user": "other", "type": "local"}
    for variables, expected in (
        ({"citus_users": [user]}, True),
        ({"citus_users": [{**user, "networks": [elsewhere]}]}, False),
        ({"citus_users": [{**user, "networks": [elsewhere]}], "citus_hba": [{**rule, "user": "all"}]}, True),
        ({"citus_users": [user], "citus_hba": [{**rule, "method": "reject"}]}, False),
        ({"citus_hba": [rule, local]}, True),
        ({"citus_hba": [{**rule, "database": "postgres"}, local]}, False),
        ({"citus_users": [{**user, "networks": [here]}], "networks": [elsewhere]}, True),
        ({}, False),
    ):
        pooler.write_files(**variables)
        pooler.process.send_signal(signal.SIGHUP)
        wait_until(lambda expected=expected: is_accepted(pooler, user="other") == expected)
        assert is_accepted(pooler) == ("networks" not in variables)
        for overrides in ({"password": "wrong"}, {"sslmode": "disable"}, {"dbname": "pgbouncer"}):
            assert not is_accepted(pooler, user="other", **overrides)
        if expected:
            with connect(pooler, user="other") as connection:
                assert query(connection, "SELECT count(*) FROM notes") == 0
                with pytest.raises(psycopg2.errors.InsufficientPrivilege):
                    query(connection, "INSERT INTO notes VALUES (1) RETURNING id")


@pytest.mark.parametrize("poolers", ["transaction"], indirect=True)
def test_dump_leaves_no_settings_to_the_application_and_works_on_the_direct_port(poolers):
    pooler, server = poolers[0], poolers[0].server
    server.sql("SET ROLE app; CREATE TABLE notes (id int); CREATE VIEW recent AS TABLE notes", database="chat")
    url = f"postgresql://app:one@{server.address}:{pooler.port}/chat?sslmode=prefer"
    dump = [server.bin_dir / "pg_dump", "--dbname"]
    with connect(pooler) as connection:
        # A dump's last connection is closed, but a busy pool hands the earlier ones to other clients. Here, the dump
        # stops before its transaction, so that the pool's only connection stays open.
        stopped = subprocess.run([*dump, url, "--role=missing"], capture_output=True, timeout=120, check=False)
        assert b"SET ROLE" in stopped.stderr
        assert query(connection, "SELECT count(*) FROM recent") == 0
        with connect(pooler) as other:
            query(other, "SELECT set_config('row_security', 'off', false)")
        assert query(connection, "SHOW row_security") == "on"
    direct = f"{url}&host={server.socket_dir}&port={server.port}"
    assert "FROM public.notes" in subprocess.check_output([*dump, direct], text=True, timeout=120)


def read_setting(pooler: Pooler, name: str) -> str | None:
    """Return None while PgBouncer rejects clients, after RECONNECT has aborted a server login."""
    with contextlib.suppress(psycopg2.OperationalError), connect(pooler, target_session_attrs="any") as connection:
        return query(connection, f"SHOW {name}")
    return None


@pytest.mark.parametrize("scope", ["ROLE app", "DATABASE chat", "SYSTEM"])
def test_new_clients_get_changed_defaults_and_existing_ones_stay_connected(poolers, scope):
    """PgBouncer caches the parameters that it tracks: the time zone always, and the read-only setting from 1.26 on."""
    pooler, server = poolers[0], poolers[0].server
    # One client keeps a server connection in session mode.
    pooler.write_files(config={"reserve_pool_size": 1, "reserve_pool_timeout": 0.1})
    pooler.process.send_signal(signal.SIGHUP)
    with connect(pooler) as existing:
        for name, value in (("default_transaction_read_only", "on"), ("timezone", "Asia/Tokyo")):
            for action, expected in ((f"SET {name} = '{value}'", value), (f"RESET {name}", read_setting(pooler, name))):
                server.sql(f"ALTER {scope} {action}")
                if scope == "SYSTEM":
                    server.sql("SELECT pg_reload_conf()")
                wait_until(lambda name=name, expected=expected: read_setting(pooler, name) == expected)
        assert query(existing) == server.port


@pytest.mark.parametrize("poolers", ["transaction"], indirect=True)
def test_other_changes_keep_the_server_connections(poolers):
    with connect(poolers[0]) as connection:
        backend = query(connection, "SELECT pg_backend_pid()")
        for statement in ("ALTER ROLE app SET geqo = off", "ALTER SYSTEM SET geqo = off", "SELECT pg_reload_conf()"):
            poolers[0].server.sql(statement)
        time.sleep(2)
        assert query(connection, "SELECT pg_backend_pid()") == backend


@pytest.mark.parametrize("poolers", ["session"], indirect=True)
def test_startup_options_are_applied_or_rejected_and_a_malformed_one_stops_no_other_client(poolers):
    pooler = poolers[0]
    for name, value in (("search_path", "other"), ("default_transaction_read_only", "on"), ("geqo", "off")):
        options = {"options": f"-c {name}={value}", "target_session_attrs": "any"}
        with contextlib.suppress(psycopg2.OperationalError), connect(pooler, **options) as connection:
            assert query(connection, f"SHOW {name}") == value
    is_accepted(pooler, options="-c =off")
    assert is_accepted(pooler)


@pytest.mark.parametrize("poolers", ["session"], indirect=True)
def test_removed_password_admits_no_client_to_the_remaining_server_connections(poolers):
    """As after a password rotation. PgBouncer before 1.26.2 takes a NULL from auth_query for the password md5."""
    pooler = poolers[0]
    assert is_accepted(pooler)
    pooler.server.sql("ALTER ROLE app PASSWORD NULL")
    assert [each for each in ("one", "", "md5") if is_accepted(pooler, password=each)] == []


def test_login_query_needs_no_superuser_and_no_privilege_of_public(poolers):
    server = poolers[0].server
    server.sql("REVOKE CONNECT ON DATABASE chat FROM PUBLIC; ALTER DATABASE chat SET role = app")
    server.sql(access.build_repair(access.build_query({}, 2000)), database="chat")
    query = "SELECT usename, usesuper FROM pg_stat_activity JOIN pg_user USING (usename) WHERE datname = 'chat'"
    # The repair changes a search_path, so PgBouncer replaces its server connections.
    wait_until(lambda: is_accepted(poolers[0]) and {*server.sql(query)} == {("app", False), (access.POOLER, False)})
