import pytest
from local_cluster import LocalCluster


@pytest.fixture(scope="module")
def shared_cluster(module_network):
    return LocalCluster(module_network)


@pytest.fixture
def cluster(shared_cluster):
    """The cluster of this test file, healthy and empty."""
    shared_cluster.wait_until_healthy()
    shared_cluster.flush()
    return shared_cluster
