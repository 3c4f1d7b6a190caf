"""The stage `clients` creates the hosts of inventory.yml, and removes them afterwards."""

import client_events
import pytest

# These are programs for the application hosts.
collect_ignore = ["programs"]


def pytest_addoption(parser):
    parser.addoption("--provisioned", action="store_true", help="use and keep hosts that already exist")


@pytest.fixture(scope="session")
def lab(pytestconfig):
    with client_events.open_lab(pytestconfig.getoption("provisioned")) as opened:
        yield opened
