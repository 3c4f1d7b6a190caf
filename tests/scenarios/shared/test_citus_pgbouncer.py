"""PgBouncer runs where the inventory enables it, and admits only valid logins."""

import psycopg
import pytest

pytestmark = pytest.mark.only_if(lambda node: node.coordinates and node.vars["citus_pgbouncer"])


def is_primary(node):
    return not node.value("SELECT pg_is_in_recovery()", "postgres")


@pytest.fixture
def serving(node):
    if not is_primary(node):
        pytest.skip("the node is a standby")
    return node


def connect(node, **overrides):
    """Connect through PgBouncer as the role that has the password, which alternates with each rotation."""
    roles = f"'{node.vars['citus_user']}', '{node.vars['citus_user']}_b'"
    user = node.value(f"SELECT rolname FROM pg_authid WHERE rolname IN ({roles}) AND rolpassword IS NOT NULL")
    return node.connect(**{"port": node.vars["citus_pgbouncer_port"], "user": user, **overrides})


def test_cistern_pgbouncer_unit_is_enabled_and_the_packaged_unit_is_disabled(node):
    own, default = f"cistern-pgbouncer-{node.vars['citus_instance']}.service", "pgbouncer.service"
    assert node.host.run(f"systemctl is-active {own} {default}").stdout.split() == ["active", "inactive"]
    assert node.host.run(f"systemctl is-enabled {own}").succeeded
    assert node.host.run(f"systemctl is-enabled {default}").failed


def test_pgbouncer_listens_only_on_the_primary_coordinator(node):
    assert bool(node.run(f"ss -Hltn 'sport = {node.vars['citus_pgbouncer_port']}'")) == is_primary(node)


def test_pgbouncer_connects_the_application_to_postgresql_on_the_same_host(serving):
    with connect(serving, target_session_attrs="read-write") as connection:
        row = connection.execute("SELECT current_user::text, inet_client_addr()").fetchone()
    assert row == (serving.vars["citus_user"], None)


@pytest.mark.parametrize(
    "overrides",
    [{"password": "wrong"}, {"sslmode": "disable"}, {"user": "postgres"}, {"dbname": "pgbouncer", "user": "pgbouncer"}],
    ids=["wrong password", "no TLS", "superuser", "admin console"],
)
def test_pgbouncer_rejects_logins_other_than_the_valid_application_login(serving, overrides):
    with pytest.raises(psycopg.OperationalError, match=r"FATAL|ERROR"):
        connect(serving, **overrides)
