"""Every test leaves the deployment serving clients over mTLS, so one run at the end restores the rest."""

import instances
import pytest


@pytest.fixture(scope="session", autouse=True)
def converge_at_end(playbook, all_instances):
    playbook.settled = True
    yield
    if not playbook.settled:
        playbook.run()


@pytest.fixture
def primary(all_instances):
    [server] = instances.list_primaries(all_instances)
    return server
