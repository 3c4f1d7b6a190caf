"""A Sentinel deployment with backups, shared by the tests of one file."""

import pytest
from local_backups import build_backup_settings, install_backups
from local_deployment import Deployment
from waiting import wait_for


@pytest.fixture(scope="module")
def cache(module_network):
    settings = build_backup_settings(module_network)
    deployment = Deployment(module_network, 3, redis_mode="sentinel", redis_backup=settings).converge()
    for sentinel in deployment.sentinels:
        # A restore waits for the Sentinels' next INFO, which by default takes up to ten seconds.
        sentinel.call("SENTINEL", "DEBUG", "INFO-PERIOD", 1000)
    return deployment


@pytest.fixture(scope="module")
def jobs(cache):
    return install_backups(cache)


@pytest.fixture(scope="module")
def find_primary(cache):
    """A function that returns the primary once both replicas acknowledge its writes."""

    def synchronized_primary():
        primary = next((instance for instance in cache.instances if instance.is_primary()), None)
        if primary:
            with primary.client() as client:
                client.set("probe", 1)
                client.delete("probe")
                return client.wait(2, 1000) == 2 and primary
        return None

    return lambda: wait_for(synchronized_primary, 120)


@pytest.fixture
def primary(find_primary):
    return find_primary()


@pytest.fixture
def replicas(cache, primary):
    """The replicas, in the order in which they are chosen for a backup."""
    return [instance for instance in cache.instances if instance is not primary]
