"""A primary that restarts empty before the Sentinels notice its crash does not overwrite the replicas."""

import workload
from local_sentinel import SentinelDeployment
from waiting import wait_for


def test_crashed_primary_waits_for_the_failover_before_it_restarts(network):
    timeouts = {"down-after-milliseconds": 3000, "failover-timeout": 10000}
    cache = SentinelDeployment(network, redis_sentinel_config=timeouts, redis_start_guard_timeout=120)
    old = cache.converge().wait_until_healthy().primary
    workload.wait_for_content(cache.instances, expected := workload.write(old))
    old.service.kill()
    old.service.start()
    wait_for(lambda: old.is_replica_of(cache.primary), 60)
    workload.wait_for_content(cache.instances, expected)
