"""Fixtures of the citus_ha scenario. Each test accepts any member as a primary, and restores the inventory's state."""

import citus_groups
import hostile_application
import pytest


@pytest.fixture(scope="session")
def cluster():
    return citus_groups.Cluster()


@pytest.fixture(scope="session")
def joined():
    """The cluster with the spare hosts as a second worker group."""
    return citus_groups.Cluster(has_spare_workers=True)


@pytest.fixture(scope="module", autouse=True)
def hostile(cluster):
    """Every test runs against the hostile application."""
    hostile_application.install_on_hosts(cluster.wait_until_redundant().values())
    yield
    hostile_application.assert_none_fired(cluster.nodes.values())


@pytest.fixture(autouse=True)
def primaries(request, playbook, cluster):
    """{group: its primary} at the start of the test. Converges only after a failed test."""
    yield cluster.wait_until_redundant()
    if getattr(request.node, "failed", False):
        cluster.clear_faults()
        playbook.run()
