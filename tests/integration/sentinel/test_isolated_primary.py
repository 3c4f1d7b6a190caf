"""With the default settings, a primary accepts no write once its Sentinels have given it up, and all others."""

import contextlib
import select
import socket
import threading
import time
import types

import redis
import workload
from local_redis import start_replica, start_sentinels, start_server
from local_sentinel import SentinelDeployment
from redis_specs import build_spec
from waiting import wait_for


@contextlib.contextmanager
def relay(address, server):
    """Forward connections from `address` to a server. Yield an Event that stops all traffic, as a partition does."""
    is_cut, peers = threading.Event(), {}

    def forward(listener):
        while not is_cut.is_set():
            for ready in select.select([listener, *peers], [], [], 0.01)[0]:
                if ready is listener:
                    near, far = listener.accept()[0], socket.create_connection((server.address, server.port))
                    peers.update({near: far, far: near})
                elif ready in peers:
                    with contextlib.suppress(OSError):
                        if data := ready.recv(1 << 16):
                            peers[ready].sendall(data)
                            continue
                    other = peers.pop(ready)
                    peers.pop(other).close()
                    other.close()

    with socket.create_server((address, server.port)) as listener:
        thread = threading.Thread(target=forward, args=[listener])
        thread.start()
        try:
            yield is_cut
        finally:
            is_cut.set()
            thread.join()
            for each in peers:
                each.close()


def test_isolated_primary_rejects_writes_before_the_sentinels_promote_a_replica(network):
    defaults = build_spec(dict.fromkeys("abc"), redis_mode="sentinel").instances["a"]
    primary = start_server(network, {name: value for name, value in defaults.directives.items() if "min-rep" in name})
    address = network.add_host("relay").address
    with relay(address, primary) as is_cut, primary.client() as client:
        # The replicas and Sentinels reach the primary only through the relay.
        remote = types.SimpleNamespace(
            address=address, endpoint=f"{address} {primary.port}", password=primary.password, call=primary.call
        )
        replicas = [start_replica(network, remote) for _ in range(2)]
        for each in replicas:
            each.call("CONFIG", "SET", "replica-announce-ip", each.address)
            each.call("CLIENT", "KILL", "TYPE", "master")
        wait_for(lambda: all(each.address in str(client.info("replication")) for each in replicas), 60)
        start_sentinels([each.host for each in (primary, *replicas)], remote, settings=defaults.monitor_settings)
        wait_for(lambda: client.set("key", 0), 60)
        is_cut.set()
        began = accepted = time.monotonic()

        def is_replaced():
            nonlocal accepted
            was_promoted = any(each.is_primary() for each in replicas)
            try:
                client.incr("key")
            except redis.ResponseError as error:
                assert "NOREPLICAS" in str(error)
                return was_promoted and "rejects writes"
            accepted = time.monotonic()
            return was_promoted and "accepts writes"

        assert wait_for(is_replaced, 180) == "rejects writes"
        print(f"Last write after {accepted - began:.1f} s, promotion after {time.monotonic() - began:.1f} s")


def test_primary_accepts_every_write_during_forks_and_the_restart_and_full_sync_of_a_replica(network):
    cache = SentinelDeployment(network, redis_config={"appendonly": True}).converge().wait_until_healthy()
    primary, replica = cache.primary, cache.replicas[0]
    wait_for(lambda: primary.call("SET", "writes", 0), 60)
    workload.write(primary, 5000, value_bytes=4000)
    is_done, errors = threading.Event(), []

    def write():
        with primary.client() as client:
            while not is_done.wait(0.005):
                try:
                    client.incr("writes")
                except redis.RedisError as error:
                    errors.append(error)

    writer = threading.Thread(target=write)
    writer.start()
    try:
        for command in ("BGSAVE", "BGREWRITEAOF"):
            for server in cache.instances:
                wait_for(lambda: server.call(command), 60)  # noqa: B023 - It is called at once.
        full_syncs = primary.call("INFO", "stats")["sync_full"]
        replica.service.restart()
        wait_for(lambda: replica.is_replica_of(primary), 60)
        assert primary.call("INFO", "stats")["sync_full"] > full_syncs
        with replica.service.frozen():
            wait_for(lambda: primary.call("INFO", "replication")["min_slaves_good_slaves"] == 1, 60)
    finally:
        is_done.set()
        writer.join()
    assert not errors and int(primary.call("GET", "writes"))
    workload.wait_for_content(cache.replicas, workload.read(primary))
