"""Password rotation. The new password stays, so no later test file can log in to the cluster."""

from concurrent.futures import ThreadPoolExecutor

import instances
import pytest
import redis
from application import Application
from backups import Backups
from waiting import wait_for

WITH_APP = ["--inventory", str(instances.ROOT / "molecule/redis_cluster/app.yml")]
NEW_PASSWORD = "another#throw-away$`x`"


def test_password_rotation_causes_no_failed_client_logins(playbook, cluster, spare):
    first = cluster.nodes[0]
    cluster.populate(600)
    jobs = [Backups(cluster.replica_of(primary), spare) for primary in cluster.primaries()]
    playbook.run(options=WITH_APP, name="app_env")
    with Application(first.host, first.encrypted()) as application:
        rotation = {"redis_password": NEW_PASSWORD, "cistern_target": "feed", "redis_rotate_grace_seconds": 5}
        playbook.run(rotation, WITH_APP, name="redis_rotate")
        wait_for(lambda: application.connections > 20, 60)
    assert application.errors == []
    for node in cluster.nodes:
        options = {"host": node.address, "port": node.port, "username": node.user, **node.encrypted()}
        assert redis.Redis(password=NEW_PASSWORD, **options).ping()
        with pytest.raises(redis.AuthenticationError):
            redis.Redis(password=first.vars["redis_password"], retry=None, **options).ping()
    # The job of the first shard waits for the others.
    with ThreadPoolExecutor(len(jobs)) as pool:
        assert all(pool.map(lambda job: job.run("take")["took"], jobs))
    assert playbook.check({"redis_password": NEW_PASSWORD}, name="site").changed == 0
