"""Parsing INFO, from the server's text and from redis-py's result."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.info import AttachedReplica, Database, Info
from redis.client import Redis

TEXT = (
    "# Server\r\nredis_version:7.2.4\r\nvalkey_version:8.1.3\r\nmem_fragmentation_ratio:1.5\r\n\r\n"
    "# Replication\r\nrole:master\r\nslave_expires_tracked_keys:0\r\n"
    "slave0:ip=fd00:0::2,port=6379,state=online,offset=9,lag=0\r\n"
    "cmdstat_config|get:calls=3,usec=20\r\n"
    "# Keyspace\r\ndb0:keys=3,expires=1,avg_ttl=0\r\ndb12:keys=4,expires=2,avg_ttl=0\r\ndbsize:99\r\n"
)


@pytest.mark.parametrize(
    "info", [Info.parse(TEXT), Info.from_parsed(Redis().response_callbacks["INFO"](TEXT))], ids=["text", "redis-py"]
)
def test_parses_fields_keyspace_and_replicas(info):
    assert (info.version, info.get_float("mem_fragmentation_ratio"), info.upstream) == ("8.1.3", 1.5, None)
    assert (info.keyspace, info.keys, info.expiring_keys) == ({0: Database(3, 1), 12: Database(4, 2)}, 7, 3)
    assert info.replicas == [AttachedReplica("fd00:0::2", 6379, True, 9)]
    assert info.replicas[0].endpoint == "fd00::2 6379"
    assert info.get_groups("cmdstat_")["config|get"].get_int("calls") == 3


def test_missing_field_is_an_error_unless_it_has_a_default():
    assert (Info().get_int("maxmemory", 0), Info().get_text("role", ""), Info().is_set("loading")) == (0, "", False)
    for getter in (Info().get_int, Info().get_float, Info().get_text):
        with pytest.raises(KeyError):
            getter("maxmemory")
