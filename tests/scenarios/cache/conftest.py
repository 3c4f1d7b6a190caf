"""Fixtures of the cache scenario. Behaviour that needs no host is tested in tests/integration/cache."""

import pytest
from waiting import wait_for


@pytest.fixture(autouse=True)
def delete_keys(all_instances):
    yield
    for instance in all_instances.values():
        if instance.redis().execute_command("ROLE")[0] == "master":
            instance.redis().flushall()


@pytest.fixture
def cache(all_instances):
    """The instances of the deployment `cache` as (primary, replica), once replication is established."""
    primary, replica = sorted(
        (all_instances["cache1"], all_instances["cache2"]), key=lambda each: each.role() != "master"
    )
    wait_for(lambda: replica.redis().info("replication")["master_link_status"] == "up", 120)
    return primary, replica
