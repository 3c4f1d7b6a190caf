"""Precedence between the baseline, included files and the inventory."""

import pytest
import workload
from local_deployment import Deployment
from local_host import ModuleFailed
from local_services import NEWEST
from messages import Message, raises


@pytest.fixture
def included(instance):
    return instance.host.path("/etc/redis/local.conf")


def test_included_conf_file_overrides_defaults_but_not_directives_set_by_the_role(instance, included, reconfigure):
    def read_values():
        return [instance.get_config(name) for name in ("maxmemory-policy", "save", "timeout", "loglevel")]

    included.write_text("MAXMEMORY-POLICY noeviction\nsave 60 1\ntimeout 1\nrequirepass other\nport 1\n")
    change, expected = {"include": str(included), "timeout": 300}, ["noeviction", "60 1", "300", "notice"]
    assert reconfigure(change) == [Message("REDIS_SET_CONFIG", "noeviction"), Message("FILE_WRITE")]
    assert read_values() == expected
    assert instance.observe().baseline_overrides == {"maxmemory-policy": "noeviction", "save": ["60 1"]}
    for _ in range(2):
        instance.service.restart()
        assert read_values() == expected
        instance.call("CONFIG REWRITE")
        assert reconfigure(change) == []

    instance.call("CONFIG SET", "maxmemory-policy", "allkeys-lru")
    assert reconfigure(change) == [Message("REDIS_SET_CONFIG", ["maxmemory-policy", "allkeys-lru", "noeviction"])]

    included.write_text("")
    reconfigure(change)
    instance.service.restart()
    assert read_values() == ["allkeys-lru", "900 1 300 10 60 10000", "300", "notice"]


def test_included_conf_file_overrides_the_role_default_for_repl_backlog_size(network):
    deployment = Deployment(network, redis_mode="replication", redis_config={"include": "/etc/redis/local.conf"})
    [instance] = deployment.instances
    included = instance.host.path("/etc/redis/local.conf")
    included.parent.mkdir(parents=True, exist_ok=True)
    included.write_text("repl-backlog-size 2mb\n")
    deployment.converge()
    assert instance.get_config("repl-backlog-size") == str(2 << 20)


def test_save_directives_from_the_inventory_replace_those_of_an_included_file(instance, included, reconfigure):
    included.write_text('save ""\nsave 5 5\n')
    change = {"include": str(included), "save": ["100 1", "10 100"]}
    reconfigure(change)
    instance.service.restart()
    assert instance.get_config("save") == "100 1 10 100" and reconfigure(change) == []


def test_save_directives_from_an_included_file_are_reapplied_after_config_rewrite(instance, included, reconfigure):
    """CONFIG REWRITE appends one line per point, and after an include Redis 7 keeps only the last line."""
    included.write_text("save 100 1\nsave 10 100\n")
    change = {"include": str(included)}
    reconfigure(change)
    instance.call("CONFIG REWRITE")
    assert reconfigure(change) == ([Message("FILE_WRITE")] if NEWEST != "valkey" else [])
    instance.service.restart()
    assert instance.get_config("save") == "100 1 10 100" and reconfigure(change) == []


@pytest.mark.smoke
def test_risky_settings_in_an_included_conf_file_are_refused(instance, included, reconfigure):
    workload.write(instance, 1000, value_bytes=1000)
    before = instance.config_file.read_text()
    for line, code in ("maxmemory 512kb", "REDIS_SETTING_EVICTS_KEYS"), ('save ""', "REDIS_SETTING_REDUCES_DURABILITY"):
        included.write_text(f"{line}\n")
        with raises(ModuleFailed, code):
            reconfigure({"include": str(included)})
    assert instance.config_file.read_text() == before
