"""How a server is taken off its machine."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.removal import observe
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.plan import describe, plan
from messages import Message, raises

DROP_IN = "/etc/systemd/system/redis-server.service.d/cistern.conf"
WANT = {
    "unit": "redis-server.service",
    "conf": "/etc/redis/redis.conf",
    "files": [DROP_IN],
    "data": False,
    "deployment": {},
}
DEPLOYMENT = {"name": "cache", "me": "192.0.2.1 6379"}


def have(**more):
    return {
        "unit": {"active": "active", "enabled": "enabled"},
        "files": ["/etc/redis/redis.conf", DROP_IN],
        "data": ["/var/lib/redis/dump.rdb"],
        "decision": None,
        "serves": [],
        "membership": [],
        "state": None,
        "stored": None,
        "primary": None,
        **more,
    }


def decision(primary, settled=True):
    return types.SimpleNamespace(primary=primary, settled=settled, why="[SENTINEL_FAILOVER_IN_PROGRESS] cache")


def steps(want=None, **more):
    return [describe(step) for step in plan({**WANT, **(want or {})}, have(**more))]


STOPPED = [
    Message("UNIT_STOP", "redis-server.service"),
    Message("UNIT_DISABLE", "redis-server.service"),
    Message("FILE_RENAME", "/etc/redis/redis.conf"),
    Message("FILE_REMOVE", DROP_IN),
    Message("UNIT_DAEMON_RELOAD"),
]


def test_its_data_stays_unless_it_is_to_go():
    assert steps() == STOPPED
    assert steps({"data": True}) == [*STOPPED, Message("FILE_REMOVE", "/var/lib/redis/dump.rdb")]


@pytest.mark.parametrize("active", ["inactive", "failed"])
def test_one_that_does_not_run_is_not_stopped(active):
    assert steps(unit={"active": active, "enabled": "enabled"}) == STOPPED[1:]


def test_one_that_starts_over_and_over_is_stopped():
    assert steps(unit={"active": "activating", "enabled": "disabled"})[0] == Message(
        "UNIT_STOP", "redis-server.service"
    )


def test_a_second_run_has_nothing_to_do():
    assert steps(unit={"active": "inactive", "enabled": "disabled"}, files=[]) == []


def test_units_are_read_again_where_a_file_of_theirs_goes():
    assert steps(files=["/etc/redis/redis.conf"])[-1] == Message("FILE_RENAME", "/etc/redis/redis.conf")


def test_a_primary_whose_deployment_stays_is_not_stopped():
    with raises(Refused, "REDIS_REMOVAL_IS_PRIMARY", "playbooks/redis_failover.yml", "redis_failover=cache"):
        steps({"deployment": DEPLOYMENT}, decision=decision("192.0.2.1 6379"))


def test_nothing_is_stopped_while_nobody_can_say_who_is_primary():
    with raises(Refused, "SENTINEL_FAILOVER_IN_PROGRESS", "cache"):
        steps({"deployment": DEPLOYMENT}, decision=decision(None, settled=False))


@pytest.mark.parametrize("active", ["active", "inactive"])
def test_a_replica_goes_and_so_does_what_has_stopped_before(active):
    primary = "192.0.2.2 6379" if active == "active" else "192.0.2.1 6379"
    unit = {"active": active, "enabled": "enabled"}
    assert steps({"deployment": DEPLOYMENT}, decision=decision(primary), unit=unit)[-1] == Message("UNIT_DAEMON_RELOAD")


def test_a_node_that_serves_slots_stays():
    with raises(Refused, "CLUSTER_NODE_HAS_SLOTS", 5461, "0-5460", "cache"):
        steps({"deployment": DEPLOYMENT}, serves=["0-5460"])


def test_what_a_cluster_goes_on_without_does_not_come_back_with_its_node():
    aside = [Message("FILE_RENAME", "/var/lib/redis/nodes.conf"), Message("FILE_RENAME", "/var/lib/redis/dump.rdb")]
    assert steps({"deployment": DEPLOYMENT}, membership=["/var/lib/redis/nodes.conf"]) == [*STOPPED, *aside]


@pytest.mark.parametrize(
    ("conf", "runs", "found"),
    [
        ("", True, ["dump.rdb"]),
        ("save 900 1\ndbfilename feed.rdb\n", True, ["feed.rdb"]),
        ('save ""\n', True, ["dump.rdb"]),
        ("", False, []),
    ],
)
def test_what_a_server_writes_when_it_stops_goes_too(tmp_path, conf, runs, found):
    assert observe.data(str(tmp_path), conf, runs) == [str(tmp_path / name) for name in found]


def test_what_a_node_knew_of_its_cluster_is_data_too(tmp_path):
    (tmp_path / "nodes.conf").touch()
    assert observe.data(str(tmp_path), "", runs=False) == [str(tmp_path / "nodes.conf")]
