"""citus_users and citus_extensions."""

import ipaddress

import access_checks
import psycopg
import pytest

NO_ENTRY = r"no pg_hba\.conf entry"
TABLES = (
    "SELECT logicalrelid::text AS name FROM pg_dist_partition JOIN pg_class ON pg_class.oid = logicalrelid"
    " WHERE relowner = '{citus_user}'::regrole"
)
PRIVILEGED_STATEMENTS = (
    "SELECT rolpassword FROM pg_authid",
    "DELETE FROM pg_dist_node WHERE false",
    "SELECT run_command_on_workers('SELECT 1')",
    'SET ROLE "{citus_user}"',
)


def list_users(node):
    return [user for user in node.vars["citus_users"] if user.get("state") != "absent"]


def connect_as(node, user, **overrides):
    return node.connect(**{"user": user["name"], "password": user["password"], **overrides})


def split_users_by_network(node):
    """Return the users that (may, may not) connect from the controller, except for those with citus_hba rules."""
    custom = {name for rule in node.vars["citus_hba"] for name in rule["user"].split(",")}
    users = [user for user in list_users(node) if not {user["name"], "all"} & custom]
    if not users:
        pytest.skip("citus_users has no user without citus_hba rules")
    with node.connect() as connection:
        source = ipaddress.ip_address(connection.execute("SELECT host(inet_client_addr())").fetchone()[0])
    allowed: list = []
    rejected: list = []
    for user in users:
        networks = map(ipaddress.ip_network, user.get("networks", node.vars["citus_client_networks"]))
        (allowed if any(source in network for network in networks) else rejected).append(user)
    return allowed, rejected


def test_declared_database_users_exist_unless_marked_absent(node):
    roles = {row["rolname"] for row in node.rows("SELECT rolname FROM pg_roles WHERE rolcanlogin")}
    declared = {user["name"] for user in node.vars["citus_users"]}
    assert roles & declared == {user["name"] for user in list_users(node)}


def test_extensions_are_installed(node):
    installed = {row["extname"] for row in node.rows("SELECT extname FROM pg_extension")}
    assert {extension["name"] for extension in node.vars["citus_extensions"]} <= installed


def test_database_user_login_requires_an_allowed_network_and_the_password_and_tls(node):
    allowed, rejected = split_users_by_network(node)
    for user in rejected:
        with pytest.raises(psycopg.OperationalError, match=NO_ENTRY):
            connect_as(node, user)
    for user in allowed:
        connect_as(node, user).close()
        for overrides, error in (
            ({"password": access_checks.WRONG_PASSWORD}, "password authentication failed"),
            ({"sslmode": "disable"}, NO_ENTRY),
            ({"dbname": "postgres"}, NO_ENTRY),
        ):
            with pytest.raises(psycopg.OperationalError, match=error):
                connect_as(node, user, **overrides)


def assert_denied(connection, statement):
    with pytest.raises(psycopg.errors.InsufficientPrivilege), connection.transaction(force_rollback=True):
        connection.execute(statement)


def test_database_users_can_query_workers_and_cannot_exceed_their_declared_privileges(coordinator):
    allowed, _rejected = split_users_by_network(coordinator)
    tables = [row["name"] for row in coordinator.rows(TABLES.format(**coordinator.vars))]
    for user in allowed:
        with connect_as(coordinator, user) as connection:
            for statement in PRIVILEGED_STATEMENTS:
                assert_denied(connection, statement.format(**coordinator.vars))
            for table in tables:
                connection.execute(f"SELECT FROM {table} LIMIT 1")
                # EXPLAIN checks the privileges without changing rows.
                write = f"EXPLAIN DELETE FROM {table}"
                if user.get("access") == "read_write":
                    connection.execute(write)
                else:
                    assert_denied(connection, write)
