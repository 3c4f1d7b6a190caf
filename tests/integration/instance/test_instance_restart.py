"""A restart verifies that the data can be saved and loaded, and rolls back a configuration that fails to start."""

import hashlib

import local_aof_check
import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.host import fs
from local_deployment import Deployment
from local_host import ModuleFailed
from messages import Message, raises

# This names a directory. Neither the temporary server nor the check before a restart opens the socket.
UNSTARTABLE = {"unixsocket": "/var/lib/redis/."}


def read_drop_ins(instance):
    return {path: path.read_text() for path in instance.host.path("/etc/systemd").rglob("*.conf")}


@pytest.mark.smoke
def test_restart_is_refused_in_advance_when_the_disk_is_full(instance, monkeypatch):
    workload.write(instance)
    monkeypatch.setattr(fs, "read_free_bytes", lambda _path: 4096)
    assert instance.observe().errors == []
    instance.variables["redis_config"] = {"databases": 20}
    assert instance.observe().errors == [Message("REDIS_DISK_SPACE_LOW", instance.data_directory, "4.0 KiB")]


@pytest.mark.smoke
def test_redis_is_not_restarted_while_it_cannot_save_an_rdb_snapshot(instance, reconfigure):
    expected = workload.write(instance)
    pid, snapshot = instance.service.pid, instance.data_directory / "dump.rdb"
    snapshot.mkdir()
    with raises(ModuleFailed, "REDIS_RESTART_UNSAFE", "Is a directory") as failure:
        reconfigure({"databases": 20})
    assert not failure.value.result["start_failed"]
    assert instance.service.pid == pid
    snapshot.rmdir()
    reconfigure({"databases": 20})
    assert instance.service.pid != pid
    workload.assert_content(instance, expected)


@pytest.mark.parametrize(
    "change", [{"rename-command": ['FLUSHDB ""']}, {"rename-command": ["FLUSHDB other"], "hz": 20}, {"databases": 4}]
)
def test_aof_still_loads_after_a_command_is_renamed_or_the_database_count_is_lowered(instance, reconfigure, change):
    reconfigure({"appendonly": True})
    expected = workload.write(instance, databases=False)
    instance.client(db=9).pipeline(transaction=False).set("key", 1).flushdb().execute()
    instance.variables["redis_config"] |= change
    instance.configure()
    instance.service.restart()
    workload.assert_content(instance, expected)


@pytest.mark.smoke
def test_config_rollback_after_a_failed_restart_preserves_keys_acl_users_and_runtime_settings(instance, reconfigure):
    instance.variables["redis_users"] = [{"name": "cart", "rules": "+ping", "password": "password of the cart"}]
    reconfigure({"appendonly": True, "rename-command": ['KEYS ""']})
    drop_ins, password = read_drop_ins(instance), "another password of the server"
    acl_file = instance.host.path("/etc/redis/users.acl")
    acl_file.write_text(f"user default on #{hashlib.sha256(password.encode()).hexdigest()} ~* &* +@all\n")
    change = {**UNSTARTABLE, "save": "", "maxclients": 70000, "aclfile": str(acl_file)}
    instance.variables.update(redis_config=change, redis_password=password)
    instance.configure()
    assert read_drop_ins(instance) != drop_ins
    assert not (instance.data_directory / "dump.rdb").exists()
    expected = workload.write(instance)

    with raises(ModuleFailed, "REDIS_CONFIG_ROLLED_BACK", "Unix socket"):
        reconfigure({**change, "hz": 20})
    workload.assert_content(instance, expected)
    assert instance.get_config("hz") == "20"
    assert instance.client(username="cart", password="password of the cart").ping()
    assert "keys" not in instance.client().command_list()
    assert instance.get_config("appendonly") == "no"
    del drop_ins[local_aof_check.get_drop_in(instance)]
    assert read_drop_ins(instance) == drop_ins and not (instance.data_directory / "dump.rdb").exists()


@pytest.mark.parametrize("appendonly", [True, False])
def test_aof_check_follows_the_appendonly_that_a_rollback_keeps(network, appendonly):
    deployment = Deployment(network, redis_config={"appendonly": not appendonly}).converge()
    [instance] = deployment.instances
    expected = workload.write(instance)
    instance.variables |= {"redis_config": {"appendonly": appendonly}, "cistern_confirm": deployment.name}
    instance.configure()
    instance.variables["redis_config"] |= UNSTARTABLE
    instance.configure()
    fail_to_start(instance, "restart")
    workload.assert_content(instance, expected)
    assert instance.get_config("appendonly") == ("yes" if appendonly else "no")
    assert local_aof_check.get_drop_in(instance).exists() == appendonly


def test_failed_start_of_a_stopped_server_rolls_back_its_acl_file(instance, reconfigure):
    acl_file = instance.host.path("/etc/redis/users.acl")
    acl_file.write_text(f"user default on #{hashlib.sha256(instance.password.encode()).hexdigest()} ~* &* +@all\n")
    reconfigure({"aclfile": str(acl_file)})
    expected = workload.write(instance)
    instance.service.stop()
    instance.variables["redis_users"] = [{"name": "cart", "rules": "+ping", "password": "password of the cart"}]
    with raises(ModuleFailed, "REDIS_CONFIG_ROLLED_BACK", "Unix socket"):
        reconfigure({"aclfile": str(acl_file), **UNSTARTABLE})
    workload.assert_content(instance, expected)
    assert "cart" not in acl_file.read_text()
    instance.variables["redis_users"] = []
    assert reconfigure({"aclfile": str(acl_file)}) == []


def fail_to_start(instance, phase, **options):
    with pytest.raises(ModuleFailed, match="REDIS_CONFIG_ROLLED_BACK") as failure:
        instance.configure(phase, **options)
    assert failure.value.result["start_failed"]


@pytest.mark.parametrize(("mode", "size"), [("replication", 2), ("sentinel", 3), ("cluster", 3)])
def test_failed_restart_of_one_instance_leaves_the_others_with_a_config_that_can_start(network, mode, size):
    deployment = Deployment(network, size, redis_mode=mode, redis_cluster_replicas=0).converge()
    *others, failing = deployment.instances
    drop_ins = [read_drop_ins(each) for each in others]
    deployment.variables["redis_config"] = {**UNSTARTABLE, "maxclients": 70000, "hz": 20}
    for _run in range(2):
        assert all(result["pending"] for result in deployment.configure())
        fail_to_start(failing, "restart")
        assert all(each.configure("revert")["changed"] for each in others)
        assert [read_drop_ins(each) for each in others] == drop_ins
    assert not any(each.configure("revert")["changed"] for each in others)

    # The reverted files need neither a change nor a restart.
    deployment.variables["redis_config"] = {"hz": 20}
    assert not any(each.observe().differs for each in deployment.instances)
    others[-1].service.restart()
    assert others[-1].get_config("hz") == "20"


def test_rollback_keeps_the_start_guard_and_restart_delay_of_a_server_converted_to_sentinel(network):
    deployment = Deployment(network).converge()
    [primary] = deployment.instances
    deployment.variables["redis_config"] = {"hz": 20}
    primary.configure()
    deployment.variables["redis_mode"] = "sentinel"
    deployment.add_instance()
    deployment.add_instance()
    deployment.configure()
    drop_ins = read_drop_ins(primary)
    assert "cistern-start-guard.conf" in [path.name for path in drop_ins]

    deployment.variables["redis_config"] = UNSTARTABLE
    primary.configure()
    assert primary.configure("revert")["changed"]
    assert read_drop_ins(primary) == drop_ins


def test_replica_config_can_be_rolled_back_while_its_primary_is_down(deployment):
    primary, replica, _other = deployment.instances
    primary.service.stop()
    deployment.variables["redis_config"] = UNSTARTABLE
    replica.configure()
    fail_to_start(primary, "change")
    primary.service.stop()
    pending = replica.config_file.read_text()
    assert replica.configure("revert", check=True)["changed"] and replica.config_file.read_text() == pending
    replica.configure("revert")
    replica.service.restart()
    assert replica.call("PING")


def test_pending_config_change_is_rolled_back_even_after_it_is_removed_from_the_inventory(deployment):
    _primary, waiting, failing = deployment.instances
    deployment.variables["redis_config"] = UNSTARTABLE
    deployment.configure()
    deployment.variables["redis_config"] = {}
    fail_to_start(failing, "restart", force_restart=True)
    waiting.configure("revert")
    waiting.service.restart()
    assert waiting.client().info()["role"] == "slave"


@pytest.mark.parametrize("rename", ['CONFIG ""', "INFO hidden-name", "BGSAVE hidden-name"])
def test_reports_the_rename_command_line_that_disables_a_required_command(instance, rename):
    instance.config_file.write_text(f"\nrename-command {rename}\n{instance.config_file.read_text()}")
    instance.service.restart()
    [error] = instance.observe().errors
    assert error == Message("REDIS_COMMAND_UNAVAILABLE", [instance.config_file, 2], rename.split()[0], instance.unit)
    assert "hidden-name" not in repr(error)
    instance.service.stop()
    instance.deployment.converge()
    assert instance.call("INFO") and instance.get_config("hz") and instance.call("BGSAVE")


def test_provisioning_makes_the_configuration_directory_writable_again(instance, reconfigure):
    instance.config_file.parent.chmod(0o555)
    assert reconfigure({}) == [Message("FILE_WRITE", instance.config_file.parent)]
    assert instance.call("CONFIG REWRITE")
