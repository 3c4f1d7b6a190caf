"""Fixtures for Citus on loopback. tests/support/citus_packages.py selects real Citus or the stand-in."""

import pytest
from local_citus import LocalCitus, create_node_template


@pytest.fixture(scope="session")
def template():
    with create_node_template() as node:
        yield node


@pytest.fixture
def empty_cluster(template):
    """A coordinator with two registered workers and no tables."""
    with LocalCitus(template) as cluster:
        cluster.start_worker()
        cluster.start_worker()
        cluster.run("citus_node")
        yield cluster


@pytest.fixture
def cluster(empty_cluster):
    """A coordinator with two workers and the distributed chat tables."""
    empty_cluster.create_tables()
    empty_cluster.run("citus_table")
    return empty_cluster
