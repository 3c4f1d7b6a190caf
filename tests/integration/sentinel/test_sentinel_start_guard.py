"""A primary that restarts empty before the Sentinels notice its crash does not overwrite the replicas."""

from local_keys import wait_for_keys, write_keys
from local_sentinel import SentinelDeployment
from waiting import wait_for


def test_crashed_primary_waits_for_the_failover_before_it_restarts(network):
    timeouts = {"down-after-milliseconds": 3000, "failover-timeout": 10000}
    cache = SentinelDeployment(network, redis_sentinel_config=timeouts, redis_start_guard_timeout=120)
    old = cache.converge().wait_until_healthy().primary
    write_keys(old)
    wait_for_keys(cache.instances)
    old.service.kill()
    old.service.start()
    wait_for(lambda: old.is_replica_of(cache.primary), 60)
    wait_for_keys(cache.instances)
