"""The hosts and URLs of the example application."""

import instances
import pytest
from inventory import connect_over_ssh, read_host_vars


@pytest.fixture(scope="session")
def hosts(inventory):
    """Return {name: testinfra host that runs commands as root}."""
    found = read_host_vars(inventory, "app", "app_example", ["app_"])
    return {name: connect_over_ssh(host_vars, host_vars["ansible_host"]) for name, host_vars in found.items()}


@pytest.fixture(scope="session")
def urls(inventory):
    found = read_host_vars(inventory, "app", "app_example", ["app_"])
    return [f"http://{each['ansible_host']}:{each['app_example_port']}" for each in found.values()]


@pytest.fixture
def primary(all_instances):
    [found] = instances.list_primaries(all_instances)
    return found
