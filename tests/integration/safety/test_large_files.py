"""Files that are too large to count are not replaced by a primary that has lost most of their data."""

import os

import pytest
from local_deployment import Deployment
from messages import Message
from waiting import wait_for


@pytest.mark.parametrize("is_emptied", [True, False])
def test_header_count_of_a_small_first_database_does_not_hide_the_others(network, is_emptied):
    deployment = Deployment(network, 2, redis_mode="replication").converge()
    primary, replica = deployment.instances
    primary.call("SET", "small", 1)
    for number in range(70):
        primary.client(db=1).set(number, os.urandom(1 << 20))
    wait_for(lambda: replica.client(db=1).dbsize() == 70, 120)
    replica.service.stop()
    if is_emptied:
        primary.client(db=1).flushdb()
    # After two restarts, the replication IDs prove nothing.
    for _each in range(2):
        primary.service.restart()
    if is_emptied:
        assert replica.observe().errors == [Message("REDIS_REPLICA_HAS_KEYS", replica.name)]
        with pytest.raises(RuntimeError):
            replica.service.start()
    else:
        replica.service.start()
        wait_for(lambda: replica.is_replica_of(primary), 120)
