"""An empty primary with one replica."""

import pytest
from local_redis import start_replica, start_server


@pytest.fixture
def primary(network):
    return start_server(network, name="cache1")


@pytest.fixture
def replica(network, primary):
    return start_replica(network, primary, name="cache2")
