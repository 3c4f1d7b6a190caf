"""Each way of loading data returns the whole workload, in every mode, with the production checklist turned on."""

import shutil

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import samples
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files, key_filter
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import big_keys, migrate
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import file_source
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards import spool
from cluster_view import ClusterView
from content import MIGRATION_DELAY_MS
from local_cluster import remove_nodes
from local_host import LocalNetwork
from local_production import SIZES, ProductionDeployment, wait_for_next_second
from local_redis import is_redis_6
from redis.crc import key_slot

# The small size is below all of these thresholds, and one slot of the large size is above them.
MANY_KEYS = 100 + max(key_filter.SCAN_COUNT, migrate.MAX_BATCH_KEYS, big_keys.MAX_KEYS_PER_SLOT, samples.COUNT)
LARGE_KEY_BYTES = 4096 + max(
    big_keys.LARGE_KEY_BYTES, samples.MAX_VALUE_BYTES, spool.BATCH_BYTES, file_source.CHUNK_BYTES
)
TOTAL_BYTES = data_files.LOAD_LIMIT_BYTES * 9 // 8
# The slot of this hash tag is among the last of the first shard, and of those that a fourth shard receives.
TAG = "{large8}"


def only_in(*modes):
    return pytest.mark.parametrize("store", modes, indirect=True)


@pytest.fixture(scope="module", params=SIZES)
def store(request, release):
    with LocalNetwork() as network:
        yield ProductionDeployment(network, request.param)


@pytest.fixture(params=["small", "large"])
def expected(request, store):
    """The deployment's content. Its AOF has a part in the base file, and a part as commands."""
    store.wait_until_ready()
    store.clear()
    for instance in store.instances:
        instance.call("ACL", "LOG", "RESET")
    store.write(60, prefix="rewritten")
    store.rewrite_aof()
    if request.param == "large":
        store.write(1, prefix=f"one:{TAG}", value_bytes=LARGE_KEY_BYTES)
        store.write(MANY_KEYS, prefix=f"many:{TAG}", value_bytes=(TOTAL_BYTES - LARGE_KEY_BYTES) // MANY_KEYS)
        # So much data causes a rewrite, which would absorb the transactions below.
        store.rewrite_aof()
    yield store.write(100)
    assert store.list_denials() == []


def damage(store):
    """Change keys and add others, as after a backup. Return the new content."""
    store.write(40, value_bytes=20)
    return store.write(40, prefix="stray")


def test_planned_restart(store, expected):
    store.restart()
    store.assert_content(expected)


def test_power_failure_of_all_members(store, expected):
    store.fail_power()
    store.assert_content(expected)


def test_full_synchronization(store, expected):
    if store.mode == "standalone":
        pytest.skip("a standalone server has no replica")
    before = sum(primary.call("INFO", "stats")["sync_full"] for primary in store.primaries)
    replicas = store.replicas
    for replica in replicas:
        replica.service.stop()
        for path in [*replica.data_directory.glob("appendonly*"), *replica.data_directory.glob("*.rdb")]:
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        replica.service.start()
        store.wait_until_ready()
    store.assert_content(expected)
    assert sum(primary.call("INFO", "stats")["sync_full"] for primary in store.primaries) >= before + len(replicas)


def test_restore_and_its_rollback(store, expected):
    backup = store.back_up()
    verified = [result["message"]["code"] for result in store.run_jobs("verify")]
    assert verified == (["BACKUP_VERIFY_SHARD"] * 3 if store.mode == "cluster" else ["BACKUP_VERIFY"])
    damaged = damage(store)
    rollback = store.restore(backup, cistern_confirm=store.name)["rollback_backup"]
    store.assert_content(expected)
    store.restore(rollback)
    store.assert_content(damaged)
    expected = store.write(40, prefix="afterwards")
    assert store.list_denials() == []
    store.fail_power()
    store.assert_content(expected)


def test_restore_of_a_point_in_time_and_of_key_families(store, expected):
    # The server adds no timestamp to the writes in the second of a rewrite.
    wait_for_next_second()
    expected = store.write(40, prefix="earlier")
    moment = wait_for_next_second()
    later = store.write(40, prefix="user_online")
    backup = store.back_up()
    damage(store)
    store.restore(backup, redis_restore_families="user_online,user_profile", cistern_confirm=store.name)
    store.assert_content(later.only("user_online:", "user_profile:"))
    # Redis 6 has no timestamps in its AOF.
    if not is_redis_6():
        store.restore(str(moment), cistern_confirm=store.name)
        store.assert_content(expected)


@only_in("standalone", "cluster")
def test_restore_of_another_deployments_backup(store, expected):
    """The source is always standalone, so a Cluster must distribute its keys."""
    source = ProductionDeployment(store.network, "standalone", name=f"source{len(store.network.hosts)}")
    expected = source.write(len(expected), databases=store.mode != "cluster", value_bytes=2000)
    source.back_up()
    external = {"redis_restore_source": source.name, "redis_restore_backup": source.variables["redis_backup"]}
    store.restore("latest", cistern_confirm=store.name, **external)
    store.assert_content(expected)
    source.instances[0].service.kill()


@only_in("cluster")
def test_slot_move(store, expected):
    """A fourth shard receives slots, and gives them all back. Its replica and its AOF must have them meanwhile."""
    added = [store.add_instance() for _ in range(2)]
    for instance in added:
        store.install_certificate(instance)
    store.converge().configure_cluster(poll=600)
    view = ClusterView(store.instances, lambda node: node.client())
    assert any(key_slot(TAG.encode()) in view.slots(instance) and instance.call("DBSIZE") for instance in added)
    store.assert_content(expected, MIGRATION_DELAY_MS)
    assert store.list_denials() == []
    if is_redis_6():
        # That version appends the remaining TTL of a migrated key to the AOF, so a replay would start it again.
        store.rewrite_aof()
    store.fail_power()
    store.assert_content(expected, MIGRATION_DELAY_MS)
    remove_nodes(store, added)
    store.assert_content(expected, 2 * MIGRATION_DELAY_MS)
