"""Fixtures for the deployment with the oldest supported Redis version."""

import instances
import pytest
from load import Load


@pytest.fixture
def primary(all_instances):
    """A function that returns the only primary."""

    def find():
        [found] = instances.list_primaries(all_instances)
        return found

    return find


@pytest.fixture
def load(all_instances):
    instance = next(iter(all_instances.values()))
    return Load(
        [(each.address, each.sentinel_port) for each in all_instances.values()],
        "cache",
        password=instance.vars["redis_password"],
        user=instance.user,
        sentinel_password=instance.vars["redis_sentinel_password"],
    )
