"""Fixtures for the redis_cluster scenario. Tests that need no booted hosts are in tests/integration/cluster."""

import instances
import pytest
from cluster_view import ClusterView


@pytest.fixture
def cluster(all_instances):
    """A ClusterView of the healthy cluster."""
    first = all_instances["feed1"]
    login = {"password": first.vars["redis_password"], "user": first.user, "ca": first.ca, "shown": first.shown()}
    view = ClusterView(list(all_instances.values()), lambda node: node.direct(seconds=30), **login)
    view.wait_until_healthy()
    return view


@pytest.fixture(scope="session")
def spare(inventory):
    """The machine outside the cluster."""
    return instances.read_instances(inventory, "spare")["feed7"]
