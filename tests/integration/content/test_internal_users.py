"""Cistern's own ACL users may do what each server's replication features need, while `default` is disabled."""

import pytest
import workload
from content import MIGRATION_DELAY_MS
from local_production import APPLICATION, ProductionDeployment
from local_redis import is_redis_6
from waiting import wait_for

# Each makes a replica fetch the snapshot through a second connection.
SECOND_CHANNELS = ("dual-channel-replication-enabled", "repl-rdb-channel")


def require(condition, feature):
    if not condition:
        pytest.skip(f"the server lacks {feature}")


def has_subcommand(server, command, name):
    return any(line.startswith(name) for line in server.call(command, "HELP"))


def test_full_synchronization_through_a_second_connection(network):
    store = ProductionDeployment(network, "replication")
    primary, replica = store.instances
    directives = [name for name in SECOND_CHANNELS if primary.call("CONFIG GET", name)]
    require(directives, "a second replication channel")
    store.variables["redis_config"] |= {**dict.fromkeys(directives, True), "repl-diskless-sync": True}
    # The second connection of Valkey 9.1.0 gets an older RDB format, which cannot hold the expiry of a hash field.
    expected = store.converge().write(field_expiry=directives != ["dual-channel-replication-enabled"])
    replica.call("REPLICAOF", "NO", "ONE")
    replica.call("FLUSHALL")
    replica.call("REPLICAOF", primary.address, primary.port)
    wait_for(lambda: store.list_denials() or replica.is_replica_of(primary), 60)
    assert store.list_denials() == []
    store.assert_content(expected)
    assert "channel" in replica.log_file.read_text().lower()


def test_failover_command(network):
    store = ProductionDeployment(network, "replication")
    primary, replica = store.instances
    require(primary.call("INFO", "replication").get("master_failover_state"), "FAILOVER")
    expected = store.write()
    primary.call("FAILOVER")
    wait_for(lambda: store.list_denials() or primary.is_replica_of(replica), 60)
    assert store.list_denials() == []
    store.assert_content(expected)


@pytest.mark.parametrize("options", [[], ["COORDINATED"]], ids=["forced", "coordinated"])
def test_sentinel_failover(network, options):
    store = ProductionDeployment(network, "sentinel")
    sentinel, [primary] = store.sentinels[0], store.primaries
    require(not (options and is_redis_6()), "a coordinated failover")
    require(all(option in str(sentinel.call("SENTINEL", "HELP")) for option in options), "a coordinated failover")
    expected = store.write()
    wait_for(lambda: sentinel.client().execute_command("SENTINEL", "FAILOVER", store.name, *options), 60)
    wait_for(lambda: store.list_denials() or not primary.is_primary(), 120)
    assert store.list_denials() == []
    store.assert_content(expected)
    assert store.list_denials() == []


def test_atomic_slot_migration_of_valkey(network):
    """Cistern does not start such a migration, but operators do. test_loading.py covers that of Redis."""
    store = ProductionDeployment(network, "cluster")
    source, target, _other = store.primaries
    require(has_subcommand(source, "CLUSTER", "MIGRATESLOTS"), "CLUSTER MIGRATESLOTS")
    expected = store.write()
    [(first, last)] = [each[:2] for each in source.call("CLUSTER", "SLOTS") if each[2][0] == source.address]
    # The migration cannot end before the writes that follow.
    source.call("CONFIG SET", "rdb-key-save-delay", 100_000)
    source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first + 1, last, "NODE", target.call("CLUSTER", "MYID"))
    wait_for(lambda: store.list_denials() or "snapshotting" in str(source.call("CLUSTER", "GETSLOTMIGRATIONS")), 60)
    assert store.list_denials() == []
    expected |= workload.write(source, 60, prefix="concurrent", functions=False, login=APPLICATION)
    wait_for(lambda: store.list_denials() or "success" in str(source.call("CLUSTER", "GETSLOTMIGRATIONS")), 60)
    assert store.list_denials() == []
    store.assert_content(expected, MIGRATION_DELAY_MS)
    source.call("CONFIG SET", "rdb-key-save-delay", 0)
    store.fail_power()
    store.assert_content(expected, MIGRATION_DELAY_MS)
