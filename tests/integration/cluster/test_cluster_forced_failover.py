"""Replacing a primary that does not respond requires confirmation."""

from unittest import mock

import pytest
from local_host import ModuleFailed
from local_redis import PASSWORD, start_cluster
from messages import extract_codes, raises


@pytest.mark.smoke
def test_forced_failover_must_be_confirmed_with_the_name_of_the_lost_primary(network):
    primary, replica = nodes = start_cluster(network, shards=1, replicas=1)
    deployment = {"name": "feed", "mode": "cluster", "nodes": [node.member for node in nodes]}
    arguments = {"deployment": deployment, "to": replica.name, "password": PASSWORD}
    primary.service.kill()
    with mock.patch("signal.signal"):  # Keep pytest's signal handlers.
        for check in (True, False):
            with raises(ModuleFailed, "CLUSTER_PRIMARY_UNREACHABLE", f"cistern_confirm={primary.name}"):
                replica.host.run("redis_failover", {**arguments, "confirm": replica.name}, check)
        assert not replica.is_primary()
        result = replica.host.run("redis_failover", {**arguments, "confirm": primary.name})
    assert replica.is_primary() and "CLUSTER_FAILOVER_FORCED" in extract_codes(result["notes"])
