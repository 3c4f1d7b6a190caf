"""To save playbook runs, these tests limit each run to the hosts they need and restore the configuration themselves."""

import pytest


@pytest.fixture(autouse=True)
def delete_keys(everyone):
    yield
    for instance in everyone.values():
        if instance.redis().role()[0] == "master":
            instance.redis().flushall()


@pytest.fixture(scope="session")
def standalone(everyone):
    return {name: instance for name, instance in everyone.items() if instance.vars["redis_mode"] == "standalone"}
