"""Fixtures of the citus scenario. The tests of a file run in order, and each file restores the inventory's state."""

import chat_tables
import citus_load
import faults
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
            node.execute("DROP ROLE IF EXISTS chat_app_b", "postgres")
        has_spare = len(states.should_have_shards(cluster["coordinator"])) > 1
        playbook.run(options=states.JOINED if has_spare else ())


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


@pytest.fixture
def tables(playbook, coordinator):
    """Create and distribute the application's tables, and add the conversations that the workload needs."""
    if chat_tables.list_distributed_tables(coordinator) != set(coordinator.vars["citus_tables"]):
        chat_tables.create_tables(coordinator)
        playbook.run()
    with coordinator.connect() as connection:
        citus_load.create_conversations(connection)


@pytest.fixture
def load(tables, coordinator):
    return citus_load.Load(coordinator.place(), rate=20)
