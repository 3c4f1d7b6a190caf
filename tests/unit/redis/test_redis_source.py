"""Which servers can load the data of an external primary."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.source import can_read_format
from ansible_collections.cistern.core.plugins.module_utils.redis.source_spec import SourceState


@pytest.mark.parametrize(
    ("source", "member", "expected"),
    [
        ("redis 6.2", "redis 6.0.16", True),
        ("redis 7.0", "redis 6.2.14", False),
        ("redis 7.2", "redis 7.0.15", False),
        ("redis 7.4", "redis 8.0.2", True),
        ("redis 7.2", "valkey 8.1.1", True),
        ("redis 7.4", "valkey 9.1.0", False),
        ("valkey 8.1", "redis 7.2.4", True),
        ("valkey 8.1", "redis 7.0.15", False),
        ("valkey 9.0", "valkey 8.1.1", False),
        ("valkey 9.0", "redis 10.0.0", False),
    ],
)
def test_compares_rdb_formats(source, member, expected):
    flavor, version = source.split()
    assert can_read_format(*member.split(), SourceState(flavor=flavor, version=version)) == expected
