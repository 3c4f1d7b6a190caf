"""The hosts and URLs of the example application."""

import instances
import pytest
from inventory import host_vars_of, ssh


@pytest.fixture(scope="session")
def hosts(inventory):
    """Return {name: testinfra host that runs commands as root}."""
    found = host_vars_of(inventory, "app", "app_example", ["app_"])
    return {name: ssh(host_vars, host_vars["ansible_host"]) for name, host_vars in found.items()}


@pytest.fixture(scope="session")
def urls(inventory):
    found = host_vars_of(inventory, "app", "app_example", ["app_"])
    return [f"http://{each['ansible_host']}:{each['app_example_port']}" for each in found.values()]


@pytest.fixture
def primary(all_instances):
    [found] = instances.primaries(all_instances)
    return found
