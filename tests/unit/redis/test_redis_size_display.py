"""Steps and restart reasons show sizes in the units of redis.conf."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.configuration import format_setting
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.steps import SetConfig
from ansible_collections.cistern.core.plugins.module_utils.redis.restarts import RestartReason
from ansible_collections.cistern.core.plugins.plugin_utils.redis import schema


def test_every_size_directive_is_shown_with_a_unit():
    known = schema.load_directives()
    for name in known:
        is_size = str(known[known[name].alias or name].type).startswith(("memory", "output_limits"))
        step = SetConfig(before={name: "268435456"}, after={name: "1073741824"})
        reason = RestartReason.for_setting(name, "268435456", "1073741824")
        assert ["256mb -> 1gb" in str(each) for each in (step, reason)] == [is_size, is_size], name


@pytest.mark.parametrize(
    ("name", "value", "shown"),
    [
        ("maxmemory", "0", "0"),
        ("maxmemory", "1610612736", "1536mb"),
        ("maxmemory", "512000000", "512m"),
        ("maxmemory", "1048577", "1048577"),
        ("maxmemory-clients", "10%", "10%"),
        ("client-output-buffer-limit", "normal 0 0 1000 slave 1048576 1024 1024", "normal 0 0 1000 slave 1mb 1kb 1024"),
    ],
)
def test_sizes_are_exact(name, value, shown):
    assert format_setting(name, value) == shown
