"""The playbooks on a replicated deployment: health, adding a replica, rolling restart and removal."""

import time
from types import SimpleNamespace

import instances
import pytest
import workload
from keys import describe_data_size, replace_data
from leaks import LEAK_SOURCES, count_occurrences, has_secret
from messages import Message
from waiting import wait_for

JOINED = str(instances.ROOT / "molecule/redis_standalone/joined.yml")
LIMIT = ["--limit", "feed"]
WITH_NEW_REPLICA = [*LIMIT, "--inventory", JOINED]
OLD_PASSWORD, NEW_PASSWORD = "throw-away of the $cart", "another throw-away of the $cart"


def is_linked(replica):
    return replica.redis().info("replication")["master_link_status"] == "up"


def test_wrong_masteruser_fails_the_playbook_and_a_broken_link_fails_a_strict_run(feed, playbook):
    primary, replica = feed
    change = {"redis_group_config": {"masteruser": "nobody"}}
    run = playbook.run(change, LIMIT, fails=True)
    assert run.changed
    for peer in (replica, primary):
        assert Message("REDIS_CONNECTION_CHECK_FAILED", peer.address, peer.port) in run.messages

    primary.redis().client_kill_filter(_type="replica")
    wait_for(lambda: not is_linked(replica))
    run = playbook.run({**change, "health_strict": True}, LIMIT, fails=True)
    assert run.changed == 0 and Message("HEALTH_CHECK_FAILED") in run.messages
    assert "REDIS_REPLICA_LINK_DOWN" in run.output

    run = playbook.run({}, LIMIT)
    assert run.changed and "REDIS_REPLICA_LINK_DOWN" not in run.output
    warnings = [line for line in run.output.splitlines() if "[WARNING]" in line]
    assert [line for line in warnings if "discovered Python interpreter" not in line] == []
    assert is_linked(replica)


def test_manually_promoted_replica_keeps_its_keys_and_accepts_writes(feed, playbook, record_recovery):
    primary, replica = feed
    expected = replace_data(primary)
    workload.wait_for_content(replica, expected)
    primary.run(f"systemctl stop {primary.unit}")
    try:
        started = time.monotonic()
        replica.redis().replicaof("NO", "ONE")
        # Both instances share a machine, so a run without the limit would start the old primary.
        playbook.run({}, ["--limit", replica.name])
        assert replica.direct(seconds=60).set("written-after-promotion", 1)
        record_recovery("redis-promotion", time.monotonic() - started, describe_data_size(replica))
        workload.assert_content(replica, expected, ignore=["written-after-promotion"])
    finally:
        # The old primary starts as a replica.
        primary.run(f"systemctl start {primary.unit}")
        wait_for(lambda: is_linked(primary), 60)


@pytest.fixture(scope="module")
def joined(inventory, playbook, override):
    """The `members` of the deployment after a verbose `run` that added feed3 and a second password for a user."""
    members = instances.read_instances([inventory, JOINED], "feed")
    chat, cart = members["feed1"].vars["redis_users"]
    change = {"redis_users": [chat, {**cart, "password": NEW_PASSWORD, "previous_password": OLD_PASSWORD}]}
    options = [*WITH_NEW_REPLICA, *override(members, change)]
    run = playbook.run({}, [*options, "-vvv", "--diff"])
    yield SimpleNamespace(members=members, options=options, run=run)
    instances.close_tunnels(members)
    playbook.run({}, LIMIT)


def test_user_passwords_do_not_leak(joined):
    for password in (OLD_PASSWORD, NEW_PASSWORD):
        assert all(member.redis(username="cart", password=password).ping() for member in joined.members.values())
        assert not has_secret(joined.run.output, password)
        assert [
            place
            for place, command in LEAK_SOURCES.items()
            if count_occurrences(joined.members["feed1"], password, command)
        ] == []


def test_rolling_restart_stops_at_the_first_failure(joined, feed, playbook):
    members, restart = joined.members, {"cistern_target": "feed"}
    primary, broken = (members[each.name] for each in feed)
    expected = replace_data(primary)
    workload.wait_for_content(members.values(), expected)
    pids = {name: member.pid() for name, member in members.items()}
    drop_in = f"/etc/systemd/system/{broken.unit}.d/broken.conf"
    broken.run(f"printf '[Service]\\nExecStartPre=/bin/false\\n' > {drop_in}; systemctl daemon-reload")
    try:
        playbook.run(restart, joined.options, fails=True, name="redis_restart")
        assert [name for name, member in members.items() if member.pid() != pids[name]] == [broken.name]
    finally:
        broken.run(f"rm {drop_in}; systemctl daemon-reload; systemctl restart {broken.unit}")

    pids[broken.name] = broken.pid()
    playbook.run(restart, joined.options, name="redis_restart")
    assert all(member.pid() != pids[name] for name, member in members.items())
    assert instances.list_primaries(members) == [primary]
    workload.wait_for_content(members.values(), expected)


def test_removes_a_replica_but_not_the_primary(joined, feed, playbook):
    def remove(name, fails=False, **variables):
        return playbook.run({"cistern_target": name, **variables}, joined.options, fails, "redis_remove")

    replica, remaining = joined.members["feed3"], {name: joined.members[name] for name in ("feed1", "feed2")}
    snapshot = replica.host.file(f"{replica.vars['redis_data_dir']}/dump.rdb")
    primary = feed[0]
    expected = replace_data(primary)
    assert Message("REDIS_REMOVAL_IS_PRIMARY", "feed") in remove(primary.name, fails=True).messages
    assert remove("feed3").changed == len(joined.members)
    assert replica.host.run(f"systemctl is-active {replica.unit}").stdout.strip() == "inactive"
    assert replica.host.file(f"{replica.conf}.removed").mode == 0o640 and not replica.host.file(replica.conf).exists
    assert snapshot.exists
    remove("feed3", redis_remove_data=True)
    assert not snapshot.exists
    workload.assert_content(remaining.values(), expected)
