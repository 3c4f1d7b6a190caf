"""Every test leaves the deployment serving clients over mTLS."""

import instances
import pytest


@pytest.fixture
def primary(all_instances):
    [server] = instances.list_primaries(all_instances)
    return server
