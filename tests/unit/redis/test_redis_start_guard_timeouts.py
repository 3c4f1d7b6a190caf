"""How long the start guard of a store and of a cache waits."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.start_guard import candidacy, timeouts
from ansible_collections.cistern.core.plugins.module_utils.redis.start_guard.timeouts import Timeouts

CACHE = {"maxmemory": "256mb", "maxmemory-policy": "allkeys-lru", "save": "900 1", "appendonly": "no"}


@pytest.mark.parametrize(
    ("settings", "seconds"),
    [
        ({}, 60),
        ({"maxmemory-policy": "noeviction"}, 600),
        ({"maxmemory-policy": "volatile-lru"}, 600),
        ({"maxmemory": "0mb"}, 600),
        ({"maxmemory": "0", "save": ""}, 60),
        ({"maxmemory": "0", "save": "", "appendonly": "yes"}, 600),
    ],
    ids=str,
)
def test_only_a_store_waits_minutes_for_a_member_and_never_for_a_failover(settings, seconds):
    assert timeouts.select(-1, CACHE | settings) == Timeouts(failover=60, member=seconds)


@pytest.mark.parametrize("seconds", [0, 60, 3000])
def test_configured_timeout_applies_to_a_store(seconds):
    assert timeouts.select(seconds, {}) == Timeouts(seconds, seconds)


def test_replica_of_a_store_waits_minutes_only_for_a_primary_that_it_has_not_seen():
    limits = timeouts.select(-1, {})
    assert candidacy.compute_wait_seconds(limits, has_seen_primary=False, is_older=False) == 600
    assert candidacy.compute_wait_seconds(limits, has_seen_primary=True, is_older=False) == 60
    assert candidacy.compute_wait_seconds(limits, has_seen_primary=False, is_older=True) > 2 * 600
