"""Which setting changes the guard refuses, given the data of a running or stopped server."""

import re

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.persistence import TEMPORARY_SAVE_POINT
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.plan import plan_instance_changes
from converged_instance import SETTINGS, load_instance, make_converged_instance
from deep_merge import deep_merge
from messages import extract_codes

EVICTS, BLOCKS = ["REDIS_SETTING_EVICTS_KEYS"], ["REDIS_SETTING_BLOCKS_WRITES"]
WEAKENS, UNVERIFIED = ["REDIS_SETTING_REDUCES_DURABILITY"], ["REDIS_SETTING_UNVERIFIED"]
AOF, NO_EVICTION = {"appendonly": "yes"}, {"maxmemory-policy": "noeviction"}
USED_BYTES = 100 << 20


def limit(megabytes):
    return {"maxmemory": str(megabytes << 20)}


def find_refusals(*arguments, **options):
    return extract_codes(describe_refusals(*arguments, **options))


def describe_refusals(old, change, running=True, keys=5, confirm=(), **observed):
    spec, state = make_converged_instance()
    old = SETTINGS | old
    state |= {"current": old, "on_disk": old, "wanted": old | change, "running": None, "online_replicas": None}
    if running:
        state |= {"running": old, "keys": keys, "memory_bytes": USED_BYTES, "online_replicas": 0}
    else:
        state["data"] |= {"has_data": bool(keys), "keys": keys, "memory_bytes": USED_BYTES}
    spec, state = load_instance({**spec, "phase": "change"}, deep_merge(state, observed))
    try:
        safety.refuse_unconfirmed_risks(plan_instance_changes(spec, state), spec, state, confirm)
    except LosesData as error:
        return str(error)
    return ""


@pytest.mark.parametrize("running", [True, False], ids=["running", "stopped"])
@pytest.mark.parametrize(
    ("old", "change", "codes"),
    [
        (limit(0) | AOF, limit(64) | {"appendonly": "no"}, EVICTS + WEAKENS),
        (limit(0), limit(105), EVICTS),
        (limit(0), limit(128), []),
        (NO_EVICTION, limit(64), BLOCKS),
        (limit(100), {"hz": "20", "maxmemory-policy": "allkeys-lfu"}, []),
        (limit(100), limit(101), []),
        (limit(100), limit(0), []),
        (limit(100), NO_EVICTION, BLOCKS),
        (limit(100) | NO_EVICTION, {"maxmemory-policy": "volatile-ttl"}, EVICTS),
        (limit(100) | {"replica-ignore-maxmemory": "yes"}, {"replica-ignore-maxmemory": "no"}, EVICTS),
        ({}, {"save": ""}, WEAKENS),
        ({"save": "900 1"}, {"save": "900 2"}, WEAKENS),
        ({"save": "900 0"}, {"save": "900 1"}, []),
        ({}, {"save": "3600 1"}, WEAKENS),
        ({}, {"save": "60 10000"}, WEAKENS),
        ({}, {"save": "", **AOF}, []),
        ({"save": "3600 1 300 100 60 10000"}, {"save": "900 1 300 10"}, []),
        ({"save": TEMPORARY_SAVE_POINT}, {"save": ""}, []),
        ({"shutdown-on-sigterm": "default"}, {"shutdown-on-sigterm": "nosave"}, WEAKENS),
        (AOF, {"appendfsync": "no"}, WEAKENS),
        (AOF, {"appendfsync": "always"}, []),
        ({}, {"appendfsync": "no"}, []),
        (AOF | {"no-appendfsync-on-rewrite": "no"}, {"no-appendfsync-on-rewrite": "yes"}, WEAKENS),
        ({}, {"min-replicas-to-write": "1"}, BLOCKS),
        ({"min-replicas-to-write": "1"}, {"min-replicas-to-write": "0"}, []),
        ({}, {"cluster-enabled": "yes"}, ["REDIS_CLUSTER_MODE_CHANGED"]),
    ],
    ids=str,
)
def test_setting_change_that_endangers_keys_is_refused_unless_confirmed(old, change, codes, running):
    assert find_refusals(old, change, running) == find_refusals(old, change, running, confirm=["other"]) == codes
    assert find_refusals(old, change, running, confirm=["cache"]) == find_refusals(old, change, running, keys=0) == []


@pytest.mark.parametrize(
    ("old", "change", "observed", "codes"),
    [
        ({}, {"min-replicas-to-write": "1"}, {"online_replicas": 1}, []),
        ({"min-replicas-to-write": "1"}, {"min-replicas-to-write": "0"}, {"online_replicas": 1}, WEAKENS),
        ({}, {"maxclients": "50"}, {"clients": 60}, BLOCKS),
        ({"save": ""}, {"save": "900 1"}, {"persistence_errors": {"rdb_last_bgsave_status": "err"}}, BLOCKS),
        ({}, AOF | {"appenddirname": "other"}, {}, ["REDIS_DATA_PATH_CHANGED"]),
        ({}, AOF, {"data": {"free_bytes": 20 << 20}}, ["REDIS_DISK_SPACE_LOW"]),
        ({}, AOF, {"data": {"free_bytes": 20 << 20, "bytes": 10 << 20, "memory_bytes": USED_BYTES}}, []),
        (limit(64), {}, {"running": False}, EVICTS),
        # 125% of maxmemory plus the backlog is the most that a stopped server may load.
        (limit(64), {}, {"running": False, "data": {"exact": False, "memory_bytes": 81 << 20}}, []),
        (limit(64), {}, {"running": False, "data": {"exact": False, "memory_bytes": (81 << 20) + 1}}, EVICTS),
        (AOF, {"databases": "4"}, {"running": False}, UNVERIFIED),
        (AOF, limit(200), {"running": False, "data": {"exact": False, "loads": "aof"}}, UNVERIFIED),
        (AOF, {}, {"running": False, "data": {"exact": False, "loads": "aof"}}, []),
    ],
    ids=str,
)
def test_whether_a_risky_setting_change_is_refused_depends_on_the_server_state(old, change, observed, codes):
    assert find_refusals(old, change, **observed) == codes


@pytest.mark.parametrize("previous", [4 << 30, 5_000_000_000])
def test_maxmemory_error_uses_one_size_unit_and_suggests_values_that_are_accepted(previous):
    old, used = {"maxmemory": str(previous)} | NO_EVICTION, {"memory_bytes": 3 << 30}
    text = describe_refusals(old, limit(2048), **used)
    assert set(re.findall(r"\d(?: ?([KMG]i?B|mb)|\d{6})", text)) == {"mb"} and "3072mb" in text
    minimum, kept = re.findall(r"(\d+)mb", text)[-2:]
    assert find_refusals(old, limit(int(minimum)), **used) == find_refusals(old, limit(int(kept)), **used) == []
