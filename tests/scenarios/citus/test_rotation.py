"""Rotation of citus_password while an application writes and rereads its .env file."""

import citus_load
import faults
import psycopg
import pytest
import states
from background import Background
from leaks import has_secret
from messages import Message
from states import NEW_PASSWORD

FIRST_ROLE, SECOND_ROLE = "chat_app", "chat_app_b"
DATA_ROLES = {FIRST_ROLE: "cistern-data", SECOND_ROLE: "cistern-data_b"}


@pytest.fixture(scope="module", autouse=True)
def env_file(playbook):
    playbook.run(name="app_env")


class EnvReader(Background):
    """Updates the credentials in `options` from the application's .env file every second."""

    def __init__(self, application, options):
        super().__init__()
        self.application, self.options = application, options
        self._read()

    def _read(self):
        url = psycopg.conninfo.conninfo_to_dict(states.database_url(self.application))
        self.options.update(user=url["user"], password=url["password"])

    def _run(self):
        while not self._stop.wait(1):
            self._read()


def rotation(password, grace_seconds=5):
    return {"citus_password": password, "cistern_target": "chat", "citus_rotate_grace_seconds": grace_seconds}


def roles_with_password(nodes):
    """Return the owner's roles that have a password."""
    query = "SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL AND rolname !~ '^cistern-data'"
    found: set = set()
    for node in nodes:
        found |= {row["rolname"] for row in node.rows(query)} - {user["name"] for user in node.vars["citus_users"]}
    return found


def assert_no_secrets(run, coordinator):
    for secret in (NEW_PASSWORD, coordinator.vars["citus_password"], "SCRAM-SHA-256$"):
        assert not has_secret(run.output, secret)


def test_rerun_completes_an_interrupted_password_rotation(playbook, cluster, coordinator, application, tables):
    """The next test rotates back to the inventory's password."""
    nodes = cluster.values()

    def kill_when(condition):
        playbook.kill_when(states.throttled(condition), rotation(NEW_PASSWORD, 200), name="citus_rotate")
        faults.kill_modules(nodes)

    waiting_for_clients = "SELECT pid FROM pg_stat_activity WHERE application_name = 'cistern' AND query ~ 'client_dn'"
    with EnvReader(application, coordinator.place()) as env, citus_load.assert_uninterrupted_writes(env.options):
        kill_when(lambda: SECOND_ROLE in roles_with_password([coordinator]))
        run = playbook.run(
            rotation(NEW_PASSWORD) | faults.make_unreachable_vars("repository"), fails=True, name="citus_rotate"
        )
        assert Message("CITUS_ROTATION_APP_NOT_UPDATED", "repository") in run.messages
        assert roles_with_password(nodes) == {FIRST_ROLE, SECOND_ROLE}
        kill_when(lambda: DATA_ROLES[SECOND_ROLE] in states.database_url(application))
        kill_when(lambda: coordinator.rows(waiting_for_clients))
        assert env.options["user"] == DATA_ROLES[SECOND_ROLE]
        playbook.run(rotation(NEW_PASSWORD, 0), name="citus_rotate")

    assert roles_with_password(nodes) == {SECOND_ROLE}
    assert f"//{SECOND_ROLE}:" in states.database_url(application, states.OWNER_ENV)
    for node in nodes:
        assert node.value("SELECT rolpassword IS NULL FROM pg_authid WHERE rolname = 'cistern-data'")
        with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
            node.connect()
        with node.connect(user=SECOND_ROLE, password=NEW_PASSWORD) as connection:
            connection.execute("DISCARD ALL")  # A connection pooler does this between clients.
            assert connection.execute("SELECT current_user").fetchone() == (FIRST_ROLE,)
    for name in ("citus", "app_env"):
        states.assert_unchanged(playbook, {"citus_password": NEW_PASSWORD}, name=name)


@pytest.fixture
def rotated(request, playbook, coordinator):
    """The application uses the second role and NEW_PASSWORD, as it does after the previous test."""
    if roles_with_password([coordinator]) != {SECOND_ROLE}:
        request.getfixturevalue("tables")
        playbook.run(rotation(NEW_PASSWORD, 0), name="citus_rotate")


def test_password_rotation_does_not_interrupt_database_clients(playbook, cluster, coordinator, application, rotated):
    with (
        EnvReader(application, coordinator.place()) as env,
        citus_load.assert_uninterrupted_writes(env.options),
        coordinator.connect(user=SECOND_ROLE, password=NEW_PASSWORD, application_name="long_lived") as old_connection,
    ):
        run = playbook.run(rotation(coordinator.vars["citus_password"]), states.VERBOSE, name="citus_rotate")
        assert old_connection.execute("SELECT 1").fetchone() == (1,)
    assert Message("CITUS_ROTATION_OLD_CONNECTIONS", "coordinator", [SECOND_ROLE, "long_lived"]) in run.messages
    assert_no_secrets(run, coordinator)
    assert roles_with_password(cluster.values()) == {FIRST_ROLE}
