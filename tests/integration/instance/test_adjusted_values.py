"""No run restarts a server for a value that it would replace again."""

import resource

import pytest
from local_host import ModuleFailed
from messages import Message, raises

LIMIT = resource.getrlimit(resource.RLIMIT_NOFILE)[1]


def test_refuses_maxclients_above_the_limit_on_open_files_before_any_change(instance):
    instance.host.overrides["module_utils.host.systemd.read_highest_open_files_limit"] = lambda: LIMIT
    instance.variables["redis_config"] = {"maxclients": LIMIT - 31}
    text = instance.config_file.read_text()
    assert instance.observe().errors == [Message("REDIS_MAXCLIENTS_TOO_HIGH", LIMIT, LIMIT - 32)]
    with raises(ModuleFailed, "REDIS_MAXCLIENTS_TOO_HIGH"):
        instance.configure()
    assert instance.config_file.read_text() == text
    instance.variables["redis_config"] = {"maxclients": LIMIT - 32}
    assert instance.observe().errors == []


@pytest.mark.parametrize("cause", ["limit", "command line"])
def test_restarts_only_once_for_a_value_that_the_server_replaces(instance, reconfigure, cause):
    config = {"maxclients": LIMIT + 1} if cause == "limit" else {"databases": 32}
    instance.service.command += ["--databases", "16"]
    with raises(ModuleFailed, "REDIS_VALUE_ADJUSTED", *config):
        reconfigure(config)
    pid = instance.service.pid
    assert instance.observe().errors == [Message("REDIS_VALUE_ADJUSTED", *config)]
    with raises(ModuleFailed, "REDIS_VALUE_ADJUSTED"):
        reconfigure(config)
    assert instance.service.pid == pid
