"""Fixtures of the citus scenario. The tests of a file run in order, and each file restores the inventory's state."""

import chat_tables
import citus_backups
import citus_load
import faults
import hostile_application
import nodes
import pytest
import states
from inventory import connect_over_ssh, read_host_vars


@pytest.fixture(autouse=True)
def converge_after_failure(request, playbook, cluster):
    """Converge only after a failed test."""
    yield
    if getattr(request.node, "failed", False):
        for node in cluster.values():
            faults.clear_all_faults(node)
            node.execute('DROP ROLE IF EXISTS chat_app_b, "cistern-data_b"', "postgres")
        has_spare = len(states.should_have_shards(cluster["coordinator"])) > 1
        playbook.run(options=states.JOINED if has_spare else ())


@pytest.fixture(scope="module", autouse=True)
def hostile(cluster):
    """Every test runs against the hostile application. A restore or a rebuild may have removed it."""
    hostile_application.install_on_hosts(cluster.values())
    yield
    hostile_application.assert_none_fired(cluster.values())


@pytest.fixture(scope="session")
def joined(inventory):
    """The nodes by name, with the spare worker."""
    found = nodes.read_nodes([inventory, states.JOINED[1]])
    assert all("lab_network" in node.vars for node in found.values()), "these tests are destructive: use lab hosts"
    return found


@pytest.fixture(scope="session")
def cluster(joined):
    """The nodes of the inventory, by name."""
    return {name: node for name, node in joined.items() if name != states.SPARE}


@pytest.fixture(scope="session")
def coordinator(cluster):
    return nodes.get_coordinator(cluster)


@pytest.fixture(scope="session")
def workers(cluster):
    return nodes.list_workers(cluster)


@pytest.fixture(scope="session")
def spare(joined):
    return joined[states.SPARE]


@pytest.fixture(scope="session")
def application(inventory):
    """The application host, which has the .env file."""
    host_vars = read_host_vars(inventory, "app", "citus", ("app_",))["repository"]
    return connect_over_ssh(host_vars, host_vars["ansible_host"])


@pytest.fixture(scope="session")
def worker(cluster):
    [found] = nodes.list_workers(cluster)
    return found


@pytest.fixture(scope="session")
def backups(cluster):
    return {name: citus_backups.Backups(node) for name, node in cluster.items()}


@pytest.fixture
def restore_after_failure(request, playbook, cluster):
    """Tests undo their own changes, so restore the latest backup only after a failure."""
    yield
    if getattr(request.node, "failed", False):
        playbook.run(
            {"cistern_target": "chat", "citus_restore_to": "latest", "cistern_confirm": ["chat", *cluster]},
            name="citus_restore",
        )


@pytest.fixture(scope="session")
def tables(playbook, coordinator):
    """Create and distribute the application's tables, and add the conversations that the workload needs."""
    chat_tables.create_tables(coordinator)
    playbook.run(options=["--tags", "citus_tables"])
    with coordinator.connect() as connection:
        citus_load.create_conversations(connection)


@pytest.fixture(scope="module")
def base_backups(tables, coordinator, backups):
    """Insert rows and take a full backup of each node."""
    with coordinator.connect() as connection:
        connection.execute(
            "INSERT INTO messages (conversation_id, sender_id, body) SELECT n % 64 + 1, n, md5(n::text)"
            " FROM generate_series(1, 2000) n"
        )
    for units in backups.values():
        units.run("full")


@pytest.fixture
def backed_up(base_backups, coordinator, backups):
    """Create a restore point, and return the row count and checksum at that point."""
    backups[coordinator.name].run("point")
    return chat_tables.checksum_messages(coordinator)


@pytest.fixture
def load(tables, coordinator):
    return citus_load.Load(coordinator.place(), rate=20)
