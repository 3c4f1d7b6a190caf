"""Deployments for the tests of the redis_config module."""

import time
from types import SimpleNamespace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import topology
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import connection_checks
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
    """Speed up the clock of the health gates, for tests that expect them to time out."""
    for module in (topology, connection_checks):
        monkeypatch.setattr(module, "time", SimpleNamespace(monotonic=lambda: time.monotonic() * 100, sleep=time.sleep))
