"""Deployments for the tests of the redis_config module."""

from types import SimpleNamespace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import wait
from ansible_collections.cistern.core.plugins.module_utils.redis import connection_checks, current_primary
from local_deployment import Deployment


@pytest.fixture
def instance(network):
    """A running standalone instance."""
    return Deployment(network).converge().instances[0]


@pytest.fixture
def deployment(network):
    """A running primary and two replicas, in this order."""
    return Deployment(network, 3, redis_mode="replication").converge()


@pytest.fixture
def reconfigure(instance):
    """A function that replaces `redis_config`, runs the change and restart phases, and returns their steps."""

    def run(directives, check=False):
        instance.variables["redis_config"] = directives
        return [step for phase in ("change", "restart") for step in instance.configure(phase, check)["steps"]]

    return run


@pytest.fixture
def short_timeouts(monkeypatch):
    """Shorten the timeouts of the health gates, for tests that expect them to time out."""

    def shorten(function, position):
        return lambda *args: function(*args[:position], args[position] / 100, *args[position + 1 :])

    fast = SimpleNamespace(
        poll=shorten(wait.poll, 0), until=shorten(wait.until, 1), until_empty=shorten(wait.until_empty, 1)
    )
    for module in (current_primary, connection_checks):
        monkeypatch.setattr(module, "wait", fast)
