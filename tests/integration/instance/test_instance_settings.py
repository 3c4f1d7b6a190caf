"""Live changes, restarts and drift of a standalone instance."""

from types import SimpleNamespace

import pytest
import redis
import workload
from ansible_collections.cistern.core.plugins.module_utils.host.files import HEADER_MARKER
from local_host import ModuleFailed
from local_redis import PASSWORD, PORT
from messages import Message, raises
from waiting import wait_for
from writer import Writer


def test_live_config_change_causes_no_failed_requests(instance, reconfigure):
    pid, limits = instance.service.pid, "client-output-buffer-limit"
    change = {"maxmemory": "96mb", "maxmemory-policy": "volatile-ttl", limits: ["pubsub 16mb 4mb 30"]}
    with Writer(SimpleNamespace(redis=instance.client)) as writer:
        assert reconfigure(change) == [Message("REDIS_SET_CONFIG", *change), Message("FILE_WRITE")]
        wait_for(lambda: writer.written > 100)
    assert writer.errors == [] and instance.service.pid == pid
    assert instance.get_config("maxmemory") == str(96 << 20)
    assert instance.get_config("maxmemory-policy") == "volatile-ttl"
    assert "pubsub 16777216 4194304 30" in instance.get_config(limits)
    assert reconfigure(change) == []


def test_restarts_only_for_immutable_directives(instance, reconfigure):
    expected = workload.write(instance)
    pid, change = instance.service.pid, {"databases": 32, "hz": 20}
    planned = reconfigure(change, check=True)
    assert planned[-1] == Message("UNIT_RESTART", instance.unit, ["databases", 16, 32]) and "hz" not in planned[-1]
    assert reconfigure(change) == planned
    assert instance.service.pid != pid
    workload.assert_content(instance, expected)
    assert (instance.get_config("databases"), instance.get_config("hz")) == ("32", "20")
    assert reconfigure(change) == []


def test_every_run_reports_a_pending_restart_until_redis_is_restarted(instance):
    instance.variables["redis_config"] = {"databases": 32}
    for changed in (True, False):
        result = instance.configure()
        assert result["pending"] == [Message("REDIS_RESTART_PENDING", ["databases", 16, 32])]
        assert result["changed"] == changed and instance.get_config("databases") == "16"


def test_changes_address_and_port_without_restart(instance, network, reconfigure):
    expected = workload.write(instance)
    pid, addresses = instance.service.pid, [network.add_host().address, instance.address]
    instance.variables.update(redis_bind=addresses, redis_port=PORT + 1)
    assert reconfigure({})[0] == Message("REDIS_SET_CONFIG", "bind", ["port", PORT, PORT + 1])
    assert all(instance.client(host=address).ping() for address in addresses)
    with pytest.raises(redis.ConnectionError):
        instance.client(port=PORT).ping()
    assert reconfigure({}) == []

    instance.variables.clear()
    reconfigure({})
    workload.assert_content(instance, expected)
    assert instance.service.pid == pid


def test_removed_directive_returns_to_the_server_default(instance, reconfigure):
    reconfigure({"hz": 50, "slowlog-max-len": 7})
    assert instance.get_config("hz") == "50"
    assert reconfigure({})
    assert (instance.get_config("hz"), instance.get_config("slowlog-max-len")) == ("10", "128")


def test_new_password_replaces_the_password_hash_that_config_rewrite_wrote_to_redis_conf(instance):
    instance.call("CONFIG REWRITE")
    instance.variables["redis_password"] = "new \"password\" with 'all' of \\ # it, äöü"
    result = str(instance.configure())
    assert PASSWORD not in result and "äöü" not in result
    instance.service.restart()
    assert instance.call("PING")
    with pytest.raises(redis.AuthenticationError):
        instance.client(password=PASSWORD).ping()
    assert not instance.configure()["changed"]


def test_rejected_configuration_is_not_written(instance, reconfigure):
    before = instance.config_file.read_text()
    with raises(ModuleFailed, "REDIS_CONFIG_REJECTED", instance.config_file):
        reconfigure({"loadmodule": "/nowhere/else.so"})
    assert instance.config_file.read_text() == before and instance.call("PING")


def test_reverts_a_manual_config_set_on_the_running_server(instance, reconfigure):
    instance.call("CONFIG SET", "maxmemory", "1mb")
    assert reconfigure({}, check=True) == [Message("REDIS_SET_CONFIG", ["maxmemory", "1mb", "256mb"])]
    assert instance.get_config("maxmemory") == str(1 << 20)
    reconfigure({})
    assert instance.get_config("maxmemory") == str(256 << 20) and reconfigure({}, check=True) == []


def test_reverts_manual_edits_of_redis_conf(instance, reconfigure):
    original = instance.config_file.read_text()
    instance.config_file.write_text(original.replace("timeout 300", "timeout 7") + "maxclients 77\n")
    assert reconfigure({}, check=True) == reconfigure({}) == [Message("FILE_WRITE", instance.config_file)]
    assert instance.config_file.read_text() == original and reconfigure({}, check=True) == []


def test_config_rewrite_is_not_reported_as_drift(instance, reconfigure):
    original = instance.config_file.read_text()
    instance.call("CONFIG REWRITE")
    assert instance.config_file.read_text() != original
    assert reconfigure({}, check=True) == reconfigure({}) == []
    instance.service.restart()
    assert instance.call("PING")


def test_handwritten_redis_conf_is_backed_up_before_it_is_replaced(instance):
    original = instance.config_file.read_text()
    handwritten = original.replace(HEADER_MARKER, "").replace("timeout 300", "timeout 5")
    instance.config_file.write_text(handwritten)
    instance.configure()
    assert instance.config_file.with_suffix(".conf.before-cistern").read_text() == handwritten
    assert instance.config_file.read_text() == original


def test_included_conf_files_are_applied_and_validated(instance, reconfigure):
    included = instance.host.path("/etc/redis/local.conf")
    included.write_text("maxclients 500\nhz 20\n")
    change = {"include": str(included)}
    reconfigure(change)
    assert (instance.get_config("maxclients"), instance.get_config("hz")) == ("500", "20")
    assert "900 1 300 10 60 10000" in instance.get_config("save")
    instance.service.restart()
    instance.call("CONFIG REWRITE")
    assert instance.get_config("maxclients") == "500" and reconfigure(change) == []

    included.write_text("maxclients 600\nhz 20\n")
    assert Message("REDIS_SET_CONFIG", ["maxclients", 500, 600]) in reconfigure(change)

    included.write_text("replicaof 127.0.0.1 1\n")
    error = Message("REDIS_INCLUDE_FORBIDDEN_DIRECTIVE", [included, 1], "replicaof")
    assert instance.observe().errors == [error]
    with raises(ModuleFailed, error.code):
        reconfigure(change)
    assert instance.get_config("maxclients") == "600"
