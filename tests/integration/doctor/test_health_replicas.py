"""After a change, the final health check waits for replicas that are reconnecting."""

import threading
import time

from local_deployment import Deployment
from waiting import wait_for


def test_health_check_waits_for_a_reconnecting_replica_only_after_a_config_change(network):
    primary, replica = Deployment(network, 2, redis_mode="replication").converge().instances
    names = ("host", "addresses", "port", "password", "deployment")
    arguments = {name: primary.arguments()[name] for name in names}

    def check(**options):
        began = time.monotonic()
        result = primary.host.run("redis_health", {**arguments, **options})
        assert result["health"] == []
        return replica.name in result["synchronized"], time.monotonic() - began

    password = replica.call("CONFIG GET", "masterauth")["masterauth"]
    replica.call("CONFIG SET", "masterauth", "wrong")
    primary.call("CLIENT", "KILL", "TYPE", "replica")
    wait_for(lambda: not replica.is_replica_of(primary), 30)

    is_synchronized, seconds = check()
    assert not is_synchronized and seconds < 10
    is_synchronized, seconds = check(wait_for_replicas=True, timeout=2)
    assert not is_synchronized and 2 <= seconds < 12

    threading.Timer(2, replica.call, ["CONFIG SET", "masterauth", password]).start()
    assert check(wait_for_replicas=True)[0]
