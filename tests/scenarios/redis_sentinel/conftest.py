"""Fixtures of the redis_sentinel scenario."""

import instances
import pytest
import sentinels as inventory_sentinels
from load import Load
from sentinel_health import is_healthy
from waiting import wait_for


@pytest.fixture(autouse=True)
def start_healthy(wait_until_healthy):
    wait_until_healthy()


@pytest.fixture(scope="session")
def cache(all_instances):
    return {name: each for name, each in all_instances.items() if each.vars["redis_deployment"] == "cache"}


@pytest.fixture(scope="session")
def sessions(all_instances):
    return {name: each for name, each in all_instances.items() if each.vars["redis_deployment"] == "sessions"}


@pytest.fixture(scope="session")
def sentinels(inventory):
    found = inventory_sentinels.read_sentinels(inventory)
    yield found
    inventory_sentinels.close_tunnels(found)


@pytest.fixture
def wait_until_healthy(cache, sessions):
    """Return a function that waits until every Sentinel finds both deployments healthy."""
    clients = [instance.sentinel(seconds=10) for instance in cache.values()]

    def are_both_healthy():
        return all(
            all(is_healthy(client, name) for client in clients) and len(instances.list_primaries(members)) == 1
            for name, members in (("cache", cache), ("Sessions.Prod", sessions))
        )

    return lambda: wait_for(are_both_healthy, 180)


@pytest.fixture
def load(cache):
    """Clients of the cache, which write inside a `with` block."""
    first = cache["redis1"]
    endpoints = [(instance.address, instance.sentinel_port) for instance in cache.values()]
    passwords = {key: first.vars[f"redis_{key}"] for key in ("password", "sentinel_password")}
    return Load(endpoints, "cache", ca=first.ca, user=first.user, writers=2, rate=60, **passwords)
