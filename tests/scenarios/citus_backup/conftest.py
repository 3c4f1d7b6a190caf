"""A Citus cluster with data, its backup units and the object store."""

import chat_tables
import citus_backups
import citus_load
import nodes
import pytest


@pytest.fixture(scope="session")
def cluster(inventory):
    found = nodes.read_nodes(inventory)
    assert all("lab_network" in node.vars for node in found.values()), "these tests are destructive: use lab hosts"
    return found


@pytest.fixture(scope="session")
def coordinator(cluster):
    return nodes.get_coordinator(cluster)


@pytest.fixture(scope="session")
def worker(cluster):
    [found] = nodes.list_workers(cluster)
    return found


@pytest.fixture(scope="session")
def backups(cluster):
    return {name: citus_backups.Backups(node) for name, node in cluster.items()}


@pytest.fixture(scope="session")
def store(inventory, coordinator):
    machine = nodes.read_nodes(inventory, "store")["store1"]
    return citus_backups.Store(machine, coordinator.vars["citus_backup"]["repository"])


@pytest.fixture(autouse=True)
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


@pytest.fixture(scope="session")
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
