"""A simulated application that rereads its .env file and opens a new connection for every request."""

import json
import threading

import redis
from background import Background
from redis.backoff import NoBackoff
from redis.cluster import ClusterNode, RedisCluster
from redis.exceptions import RedisClusterException
from redis.retry import Retry
from redis.sentinel import Sentinel

READ_ENV_COMMAND = "set -a; . /srv/app/.env; python3 -c 'import json, os; print(json.dumps(dict(os.environ)))'"


def _extract_credentials(values):
    return {"username": values.get("REDIS_USERNAME"), "password": values["REDIS_PASSWORD"]}


class Application(Background):
    """Counts successful `connections` and records failures in `errors`.

    `tls_options` are passed to redis-py. `seconds` is the interval between reads of the .env file.
    """

    def __init__(self, host, tls_options, seconds=1):
        super().__init__()
        self._seconds = seconds
        self.host, self.errors, self.connections = host, [], 0
        self._options = {"socket_timeout": 10, "retry": Retry(NoBackoff(), 0), **tls_options}
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._update()

    def __enter__(self):
        self._reader.start()
        return super().__enter__()

    def __exit__(self, *error):
        super().__exit__(*error)
        self._reader.join()

    def _update(self):
        self._values = json.loads(self.host.check_output(READ_ENV_COMMAND))

    def _read(self):
        while not self._stop.wait(self._seconds):
            self._update()

    def _run(self):
        while not self._stop.wait(0.05):
            values = self._values
            try:
                (self._write_to_cluster if "REDIS_CLUSTER_NODES" in values else self._write_through_sentinel)(values)
                self.connections += 1
            except (redis.RedisError, RedisClusterException) as error:
                self.errors.append(repr(error))

    def _write_to_cluster(self, values):
        nodes = [ClusterNode(*each.split(":")) for each in values["REDIS_CLUSTER_NODES"].split(",")]
        with RedisCluster(startup_nodes=nodes, **_extract_credentials(values), **self._options) as client:
            # Each node authenticates separately, so a write to one shard is not enough.
            client.ping(target_nodes=RedisCluster.ALL_NODES)
            client.incr("unread_count:0")

    def _write_through_sentinel(self, values):
        endpoints = [each.split(":") for each in values["REDIS_SENTINELS"].split(",")]
        sentinel_options = {"password": values["REDIS_SENTINEL_PASSWORD"], **self._options}
        sentinel = Sentinel(
            endpoints, sentinel_kwargs=sentinel_options, **_extract_credentials(values), **self._options
        )
        with sentinel.master_for(values["REDIS_SENTINEL_MASTER"]) as client:
            client.incr("unread_count:0")
