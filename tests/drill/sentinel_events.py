"""Drill events for a Sentinel deployment.

Each event runs under load, reverts its own faults, and may return a note for the report. The decorator sets the limits
for lost writes and downtime; the function asserts everything else.
"""

import time

import faults
from event import NO_GAP, SWITCHOVER, Events, failover_limit
from isolated_client import IsolatedClient
from write_ledger import find_missing

EVENTS = Events()
event = EVENTS.event


@event("live-change", "live configuration change on all nodes", lost=0, gap=NO_GAP)
def live_change(cache):
    before = cache.run_ids()
    wanted = {"maxmemory": "209715200", "slowlog-log-slower-than": "20000", "hz": "20"}
    assert cache.run({"redis_host_config": wanted}).changed, "the playbook reported no changes"
    for node in cache.nodes.values():
        assert node.direct().config_get(*wanted) == wanted, f"{node} does not have the new values"
    cache.run()
    assert cache.run_ids() == before, "a server was restarted"


@event("switchover", "planned switchover, to the best replica and back", lost=0, gap=SWITCHOVER)
def switchover(cache):
    first = cache.primary()
    cache.run_operation("redis_switchover")
    second = cache.primary()
    assert second is not first, f"{first} is still the primary"
    cache.wait_until_healthy()
    cache.run_operation("redis_switchover", redis_switchover_to=first.name)
    assert cache.primary() is first, f"{first} was not promoted"


@event("rolling-restart", "rolling restart of all nodes", lost=0, gap=SWITCHOVER)
def rolling_restart(cache):
    before = cache.run_ids()
    cache.run_operation("redis_restart")
    left = set(cache.nodes) - cache.restarted_since(before)
    assert not left, f"not restarted: {', '.join(sorted(left))}"


@event("primary-killed", "primary killed (SIGKILL), restarted by systemd", lost=None, gap=failover_limit)
def primary_killed(cache):
    old = cache.primary()
    faults.kill_service(old)
    cache.wait_until_healthy()
    return "no failover" if cache.primary() is old else "failover occurred"


@event("pause", "primary's host frozen for 30 s", lost=None, gap=failover_limit)
def pause(cache):
    old = cache.primary()
    faults.freeze_host(old)
    until = time.monotonic() + 30
    cache.wait_for_new_primary(old)
    time.sleep(max(0.0, until - time.monotonic()))
    faults.unfreeze_host(old)


@event("partition", "primary's host isolated by a network partition for 40 s", lost=None, gap=failover_limit)
def partition(cache):
    old = cache.primary()
    max_lag = int(old.direct().config_get("min-replicas-max-lag")["min-replicas-max-lag"])
    with IsolatedClient(old) as isolated:
        time.sleep(3)
        onset = time.monotonic()
        faults.partition_host(old)
        cache.wait_for_new_primary(old)
        time.sleep(max(0.0, onset + 40 - time.monotonic()))
        faults.heal_partition(old)
        cache.wait_until_healthy()
        time.sleep(1)
    writes = isolated.writes()
    assert any(write.at < onset for write in writes), "the isolated client made no writes before the partition"
    lost = find_missing(cache.load.client(timeout=5), isolated.report["run"], writes)
    details = f"a client on the isolated host lost {len(lost)} of {len(writes)} acknowledged writes"
    if lost:
        details += f", acknowledged {lost[0].at - onset:.1f} to {lost[-1].at - onset:.1f} s into the partition"
    refused = isolated.report["errors"].get("NOREPLICAS")
    if refused:
        details += (
            f"; writes were rejected (NOREPLICAS) after {isolated.report['began'] + refused['first'] - onset:.1f} s"
        )
    # Redis measures lag in whole seconds and checks it once per second, so it may reject writes two seconds late.
    assert all(onset - 1 < write.at < onset + max_lag + 2 for write in lost), (
        f"loss exceeds min-replicas-max-lag: {details}"
    )
    majority_lost = [write for write in cache.load.verify() if write.at > onset + 1]
    assert not majority_lost, f"{len(majority_lost)} writes acknowledged by the majority partition were lost; {details}"
    return details


def watch_write_pause(cache):
    """Return a predicate that is true once the primary has received another CLIENT PAUSE."""
    client = cache.primary().direct()

    def pauses():
        return client.info("commandstats").get("cmdstat_client|pause", {}).get("calls", 0)

    before = pauses()
    return lambda: pauses() > before


def recover(cache):
    """Wait for the deployment to recover unaided. A killed playbook may leave writes paused for a minute."""
    cache.load.wait_steady(within=120)
    cache.wait_until_healthy()


@event("switchover-killed", "playbook killed during a switchover", lost=0, gap=None)
def switchover_killed(cache):
    notes = []
    for kill_point in ("writes were paused", "a replica was promoted"):
        old, replicas = cache.primary(), cache.replicas()
        is_paused = watch_write_pause(cache)
        promoted = [node.role for node in replicas]
        reached = is_paused if not notes else lambda roles=promoted: any(role() == "master" for role in roles)
        cache.kill_operation(reached, "redis_switchover")
        recover(cache)
        notes.append(f"killed after {kill_point}: primary {'unchanged' if cache.primary() is old else 'changed'}")
    old = cache.primary()
    cache.run_operation("redis_switchover")
    assert cache.primary() is not old, "the next run did not complete a switchover"
    return "; ".join(notes)


@event("restart-killed", "playbook killed during a rolling restart", lost=0, gap=None)
def restart_killed(cache):
    before = cache.run_ids()
    cache.kill_operation(lambda: cache.restarted_since(before), "redis_restart")
    recover(cache)
    cache.kill_operation(watch_write_pause(cache), "redis_restart")
    recover(cache)
    cache.run_operation("redis_restart")
    assert cache.restarted_since(before) == set(cache.nodes), "the next run did not restart all nodes"
    return "killed after the first node restarted, and again while writes were paused"
