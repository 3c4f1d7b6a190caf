"""The events of a Redis Cluster, as those in events.py; a gap is the longest in the slots of any one primary."""

import concurrent.futures
import time

import faults
import redis
from cluster import View
from cluster_load import SLOTS
from event import NO_GAP, Events, failover
from events import live_change, rolling_restart
from redis.crc import key_slot
from redis.exceptions import RedisClusterException
from stale import Stale
from waiting import wait_for

EVENTS = Events()
event = EVENTS.event
# keys of each slot of one primary, so that evening out by keys moves slots
BALLAST = 5


def with_shard(cluster):
    """Have the shard of the fourth machine."""
    if not all(node.role() for node in cluster.new):
        cluster.declare(has_joined=True)
        cluster.run()
        cluster.wait_whole()


def without_shard(cluster):
    if any(node.role() for node in cluster.new):
        remove_shard(cluster)


def created(cluster):
    """Begin to make the cluster anew; returns as soon as each primary has acknowledged a write."""
    without_shard(cluster)
    cluster.verb("redis_remove", redis_remove_data=True)
    pool = concurrent.futures.ThreadPoolExecutor(1)
    cluster.creating = pool.submit(cluster.run)
    pool.shutdown(wait=False)

    def all_write():
        try:
            client = cluster.new_load().client()
            return all(client.set(f"first:{{{tag}}}", 1, ex=60) for tag in tags(range(0, SLOTS, 100)).values())
        except (redis.RedisError, RedisClusterException, OSError):
            assert not cluster.creating.done(), f"no writes after the run: {cluster.creating.result().output}"
            return False

    cluster.wait("a first write", all_write, within=240)


def tags(slots):
    """Return {slot: a hash tag that leads to it}."""
    wanted, found, number = set(slots), {}, 0
    while len(found) < len(wanted):
        slot = key_slot(str(number).encode())
        if slot in wanted:
            found.setdefault(slot, str(number))
        number += 1
    return found


@event("cluster-create", "cluster created from nothing, from the first write on", lost=0, gap=NO_GAP, before=created)
def create(cluster):
    cluster.creating.result()


@event("cluster-add-shard", "a shard added", lost=0, gap=NO_GAP, before=without_shard)
def add_shard(cluster):
    before = cluster.owners()
    with_shard(cluster)
    return f"{moved(before, cluster.owners())} slots moved"


def moved(before, after):
    return sum(after[slot] != owner for slot, owner in before.items())


@event("cluster-reshard", "a third of the slots resharded, by keys and back by slots", lost=0, gap=NO_GAP)
def reshard(cluster):
    primary = next(iter(cluster.primaries()))
    keys = [f"ballast:{{{tag}}}:{n}" for tag in tags(View.of(primary).slots).values() for n in range(BALLAST)]
    pipeline = primary.direct(seconds=30).pipeline(transaction=False)
    for begin in range(0, len(keys), 500):
        for key in keys[begin : begin + 500]:
            pipeline.set(key, "x" * 100)
        pipeline.execute()
    first = cluster.owners()
    cluster.verb("redis_rebalance", redis_rebalance_by="keys")
    second = cluster.owners()
    client = cluster.load.client(patience=5)
    for begin in range(0, len(keys), 500):
        client.unlink(*keys[begin : begin + 500])
    cluster.verb("redis_rebalance")
    count = moved(first, second) + moved(second, cluster.owners())
    assert count >= SLOTS / 3, f"only {count} slots moved"
    return f"{count} slots moved"


@event("cluster-remove-shard", "a shard removed", lost=0, gap=NO_GAP, before=with_shard)
def remove_shard(cluster):
    cluster.declare(has_joined=True)
    cluster.run({"redis_remove": ",".join(node.name for node in cluster.new)}, "redis_remove")
    assert not any(node.role() for node in cluster.new), "a server that was removed runs"
    cluster.declare(has_joined=False)
    # Remove the hosts from the firewall rules and backup jobs of the others.
    cluster.run()


event("cluster-live-change", "live configuration change on all nodes", lost=0, gap=NO_GAP)(live_change)
event("cluster-rolling-restart", "rolling restart of all nodes", lost=0, gap=NO_GAP)(rolling_restart)


@event("cluster-failover", "planned failover of each shard", lost=0, gap=NO_GAP)
def fail_over(cluster):
    for [replica, *_others] in cluster.primaries().values():
        cluster.verb("redis_failover", redis_failover_to=replica.name)
        assert replica.role() == "master", f"{replica} was chosen and is not the primary"


@event("cluster-primary-killed", "primary killed (SIGKILL), started again by systemd", lost=None, gap=failover)
def primary_killed(cluster):
    old = next(iter(cluster.primaries()))
    faults.kill(old)
    cluster.wait_whole()
    return "no failover" if old.role() == "master" else "with a failover"


def wait_taken_over(cluster, lost):
    """Wait until the other machines serve all slots."""
    others = [node for node in cluster.nodes.values() if node.address != lost.address]
    wait_for(lambda: sum(len(View.of(node).slots) for node in others) == SLOTS, 60)


@event("cluster-machine-killed", "a primary's machine killed, back when others serve all", lost=None, gap=failover)
def machine_killed(cluster):
    old = next(iter(cluster.primaries()))
    faults.power_off(old)
    wait_taken_over(cluster, old)
    cluster.load.wait_steady()
    faults.power_on(old)


@event("cluster-pause", "a primary's machine paused for 30 s, and back", lost=None, gap=failover)
def pause(cluster):
    old = next(iter(cluster.primaries()))
    faults.freeze(old)
    until = time.monotonic() + 30
    wait_taken_over(cluster, old)
    time.sleep(max(0.0, until - time.monotonic()))
    faults.thaw(old)


@event("cluster-partition", "a primary's machine cut off from all for 40 s, and healed", lost=None, gap=failover)
def partition(cluster):
    old = next(iter(cluster.primaries()))
    timeout = int(cluster.settings()[cluster.timeout]) / 1000
    with Stale(old) as stale:
        time.sleep(3)
        cut = time.monotonic()
        faults.cut_off(old)
        wait_taken_over(cluster, old)
        time.sleep(max(0.0, cut + 40 - time.monotonic()))
        faults.heal(old)
        cluster.wait_whole()
        time.sleep(1)
    writes = stale.writes()
    assert any(write.at < cut for write in writes), "the client on the machine that was cut off never wrote"
    lost = cluster.load.missing(stale.found["run"], writes)
    told = f"a client on the machine that was cut off lost {len(lost)} of {len(writes)} acknowledged writes"
    if lost:
        told += f", acknowledged {lost[0].at - cut:.1f} to {lost[-1].at - cut:.1f} s after the cut"
    refused = stale.found["errors"].get("CLUSTERDOWN")
    assert refused, f"it was never refused: {stale.found['errors']}"
    told += f"; it was refused (CLUSTERDOWN) from {stale.found['began'] + refused['first'] - cut:.1f} s on"
    # a node is pinged after half of the timeout at the latest, and then has all of it to answer
    assert all(cut - 1 < write.at < cut + 1.5 * timeout + 1 for write in lost), f"beyond the node timeout: {told}"
    ours = [write for write in cluster.load.verify() if write.at > cut + 1]
    assert not ours, f"{len(ours)} writes that the side of the majority acknowledged are lost; {told}"
    return told


def slots_of(nodes):
    """Return how many slots nodes serve; one that does not answer serves none."""
    return sum(len(View.of(node).slots) for node in nodes if node.role())


@event("cluster-join-killed", "run killed three times while a shard joins", lost=0, gap=None, before=without_shard)
def join_killed(cluster):
    some = next(iter(cluster.nodes.values()))
    members = len(cluster.nodes)
    cluster.declare(has_joined=True)
    cluster.kill_run(lambda: any(node.role() for node in cluster.new))
    cluster.kill_run(lambda: len(View.of(some).knows) > members)
    cluster.kill_run(lambda: any(node.role() == "slave" for node in cluster.new))
    cluster.run()
    assert slots_of(cluster.new) > SLOTS / 5, "the next run did not finish it"
    return "killed when its servers ran, when one was known, and when one was a replica"


@event("cluster-removal-killed", "run killed three times while a shard leaves", lost=0, gap=None, before=with_shard)
def removal_killed(cluster):
    removal = {"redis_remove": ",".join(node.name for node in cluster.new)}
    half = slots_of(cluster.new) / 2
    cluster.kill_run(lambda: slots_of(cluster.new) < half, removal, "redis_remove")
    cluster.kill_run(lambda: not slots_of(cluster.new), removal, "redis_remove")
    cluster.kill_run(lambda: not all(node.role() for node in cluster.new), removal, "redis_remove")
    remove_shard(cluster)
    return "killed when half of its slots had left, when all had, and when one of its servers had stopped"


@event("cluster-move-killed", "run killed three times while slots move", lost=0, gap=None, before=without_shard)
def move_killed(cluster):
    cluster.declare(has_joined=True)
    for share in (0, SLOTS / 12, SLOTS / 6):
        cluster.kill_run(lambda least=share: slots_of(cluster.new) > least)
    cluster.run()
    assert slots_of(cluster.new) > SLOTS / 5, "the next run did not finish it"
    return "killed when the first slots had moved, a third of them, and two thirds"


@event("cluster-failover-killed", "run killed in the failover of each of three shards", lost=0, gap=None)
def failover_killed(cluster):
    def begun(_old, new):
        def calls():
            return new.direct().info("commandstats").get("cmdstat_cluster|failover", {}).get("calls", 0)

        before = calls()
        return lambda: calls() > before

    moments = (begun, lambda _old, new: lambda: new.role() == "master", lambda old, _new: lambda: old.role() == "slave")
    for moment, (old, [new, *_others]) in zip(moments, cluster.primaries().items(), strict=False):
        cluster.kill_verb(moment(old, new), "redis_failover", redis_failover_to=new.name)
        cluster.load.wait_steady()
        cluster.wait_whole()
        cluster.verb("redis_failover", redis_failover_to=new.name)
        assert new.role() == "master", f"the next run did not make {new} primary"
    return "killed when the replica had begun, when it was primary, and when the old primary was its replica"
