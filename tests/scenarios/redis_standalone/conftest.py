"""To save playbook runs, these tests limit each run to the hosts they need and restore the configuration themselves."""

import pytest


@pytest.fixture(autouse=True)
def delete_keys(all_instances):
    yield
    for instance in all_instances.values():
        if instance.redis().role()[0] == "master":
            instance.redis().flushall()


@pytest.fixture(scope="session")
def standalone(all_instances):
    return {name: instance for name, instance in all_instances.items() if instance.vars["redis_mode"] == "standalone"}
