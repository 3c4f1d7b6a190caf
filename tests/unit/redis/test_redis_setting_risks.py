"""Which setting changes the guard refuses, given the data of a running or stopped server."""

import re

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import setting_risks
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


def load(old, change, running=True, keys=5, options=None, **observed):
    spec, state = make_converged_instance()
    old = SETTINGS | old
    state |= {"current": old, "on_disk": old, "wanted": old | change, "running": None, "online_replicas": None}
    if running:
        state |= {"running": old, "keys": keys, "memory_bytes": USED_BYTES, "online_replicas": 0}
    else:
        state["data"] |= {"has_data": bool(keys), "keys": keys, "memory_bytes": USED_BYTES}
    return load_instance({**spec, "phase": "change", **(options or {})}, deep_merge(state, observed))


def describe_refusals(*arguments, confirm=(), **options):
    spec, state = load(*arguments, **options)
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


def assess(*arguments, find=setting_risks.find_risks_of_new_settings, **options):
    return [each.code for each in find(*load(*arguments, **options))]


def deployed(mode):
    nodes = [{"host": host, "address": host, "port": 6379} for host in "abc"]
    return {"deployment": {"name": "cache", "mode": mode, "nodes": nodes, "replicas": 1}}


STOPPED = {"running": False}
VOLATILE = {"maxmemory-policy": "volatile-lru"}
MODULE = {"loadmodule": '["search", 1]'}
LIMITS = {
    "only database 0": ({}, {"databases": "1"}, {}, []),
    "only database 0 in the snapshot": ({}, {"databases": "1"}, STOPPED, []),
    "module of a stopped server": (MODULE, {"loadmodule": ""}, STOPPED, ["REDIS_MODULE_UNLOADED"]),
    "limit of one byte is raised": ({"maxmemory": "1"}, limit(64), {}, []),
    "exactly 90% full": (NO_EVICTION, limit(100), {"memory_bytes": 90 << 20}, BLOCKS),
    "snapshot and empty server fill 90%": (NO_EVICTION, limit(112), STOPPED, BLOCKS),
    "snapshot and empty server fit": (NO_EVICTION, limit(113), STOPPED, []),
    "oversized files with eviction": (limit(64) | VOLATILE, {}, STOPPED, EVICTS),
    "oversized files without eviction": (limit(64) | NO_EVICTION, {}, STOPPED, []),
    "snapshot of unknown size": ({}, limit(200), STOPPED | {"data": {"exact": False, "memory_bytes": 0}}, UNVERIFIED),
    "reordered save points": ({}, {"save": "60 10000 900 1"}, {}, []),
    "longer second save point": ({}, {"save": "60 10000 901 1"}, {}, WEAKENS),
    "unchanged replica requirement": ({"min-replicas-to-write": "1"}, {}, {}, []),
    "disabled replica requirement": ({}, {"min-replicas-to-write": "1", "min-replicas-max-lag": "0"}, {}, []),
    "writes already blocked": ({}, {}, {"persistence_errors": {"rdb_last_bgsave_status": "err"}}, []),
    "still no snapshots": ({"save": ""}, {}, {"persistence_errors": {"rdb_last_bgsave_status": "err"}}, []),
}


@pytest.mark.parametrize(("old", "change", "observed", "codes"), LIMITS.values(), ids=LIMITS)
def test_setting_is_refused_only_beyond_the_limit_of_its_rule(old, change, observed, codes):
    assert assess(old, change, **observed) == codes


@pytest.mark.parametrize(
    ("megabytes", "observed", "codes", "warns"),
    [
        (100, {}, [], False),
        (16, {}, [], True),
        (16, STOPPED, [], True),
        (16, {"data": {"exact": False}}, [], True),
        (15, {}, EVICTS, False),
        (16, {"memory_bytes": 161 << 20}, EVICTS, False),
        (16, {"options": {"baseline": ["maxmemory 16mb"]}}, EVICTS, False),
    ],
    ids=str,
)
def test_cache_shrinks_with_a_warning_if_the_limit_is_explicit_and_plausible(megabytes, observed, codes, warns):
    assert assess({}, limit(megabytes), **observed) == codes
    warnings = setting_risks.warn_of_evictions(*load({}, limit(megabytes), **observed))
    assert [each.code for each in warnings] == ["REDIS_MAXMEMORY_LOWERED"] * warns
    assert all("84mb" in each.text for each in warnings)


@pytest.mark.parametrize(
    ("old", "megabytes", "codes"),
    [
        (limit(109) | NO_EVICTION, 10, []),
        (limit(109) | NO_EVICTION, 11, BLOCKS),
        (limit(109) | VOLATILE, 11, EVICTS),
        (limit(99) | NO_EVICTION, 1, []),
        (limit(100), 25, []),
        (limit(100), 26, EVICTS),
        ({"maxmemory": "1"}, 26, EVICTS),
        (limit(0), 26, []),
    ],
    ids=str,
)
def test_larger_backlog_must_fit_if_there_is_replication(old, megabytes, codes):
    change = {"repl-backlog-size": str(megabytes << 20)}
    assert assess(old, change, options=deployed("replication")) == codes
    assert assess(old, change) == []


@pytest.mark.parametrize(
    ("mode", "online", "available"),
    [("replication", None, 2), ("replication", 0, 2), ("replication", 3, 3), ("cluster", None, 1), ("cluster", 0, 0)],
)
def test_required_replicas_must_be_available(mode, online, available):
    for required, codes in ((available, []), (available + 1, BLOCKS)):
        change = {"min-replicas-to-write": str(required)}
        assert assess({}, change, options=deployed(mode), online_replicas=online) == codes


@pytest.mark.parametrize("name", ["min-replicas-to-write", "min-replicas-max-lag"])
def test_refusal_names_the_setting_that_drops_the_replica_requirement(name):
    assert name in describe_refusals({"min-replicas-to-write": "1"}, {name: "0"}, online_replicas=1)


@pytest.mark.parametrize(("megabytes", "difference"), [(64, " 36mb"), (105, " 5mb")])
def test_refusal_shows_the_key_count_and_the_distance_to_the_limit(megabytes, difference):
    text = describe_refusals(NO_EVICTION, limit(megabytes))
    assert difference in text and "5 keys" in text


@pytest.mark.parametrize(("keys", "needed"), [(0, 1 << 20), (5, 11 << 20)])
def test_snapshot_needs_the_size_of_the_previous_one_and_a_reserve(keys, needed):
    for free, codes in ((needed, []), (needed - 1, ["REDIS_DISK_SPACE_LOW"])):
        data = {"free_bytes": free, "bytes": 10 << 20, "memory_bytes": USED_BYTES}
        assert assess({}, {}, keys=keys, data=data, find=setting_risks.find_disk_space_risks) == codes


@pytest.mark.parametrize(
    ("old", "observed", "is_saved"),
    [
        ({}, {"online_replicas": None}, True),
        ({"save": ""}, {}, True),
        ({"save": ""}, {"online_replicas": None}, False),
        ({}, STOPPED, False),
    ],
    ids=["persistent replica", "primary of a cache", "replica of a cache", "stopped"],
)
def test_restart_needs_disk_space_only_if_it_saves_the_data(old, observed, is_saved):
    codes = assess(old, {}, data={"free_bytes": 0}, find=setting_risks.find_risks_of_restart, **observed)
    assert codes == ["REDIS_DISK_SPACE_LOW"] * is_saved


@pytest.mark.parametrize("on_disk", [None, AOF])
def test_requested_restart_needs_a_file_that_loads_the_current_data(on_disk):
    (risk,) = setting_risks.find_risks_of_restart(*load({}, {}, options={"force_restart": True}, on_disk=on_disk))
    assert risk.code == "REDIS_RESTART_UNSAFE"
    assert ("appendonly" in risk.loss) is bool(on_disk)
