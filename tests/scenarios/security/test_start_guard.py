"""The start guard under systemd, with mTLS, the unit's sandbox and a disabled default user."""

from messages import extract_codes
from waiting import wait_for


def test_systemd_restarts_an_emptied_primary_with_the_data_of_its_replica(all_instances, primary):
    [replica] = [server for server in all_instances.values() if server is not primary]
    keys, pid = {f"start-guard:{number}": number for number in range(500)}, primary.pid()
    primary.redis().mset(keys)
    wait_for(lambda: replica.redis().exists(*keys) == len(keys))

    primary.run(f"rm -f {primary.vars['redis_data_dir']}/dump.rdb; kill -9 {pid}")
    wait_for(lambda: primary.direct().info()["process_id"] != int(pid) and primary.direct().ping(), 60)
    wait_for(lambda: replica.direct().info().get("master_link_status") == "up", 60)
    assert [server.direct().exists(*keys) for server in (primary, replica)] == [len(keys)] * 2
    assert "REDIS_START_RECOVERY" in extract_codes(primary.run(f"journalctl --unit {primary.unit} --lines 50"))
    primary.direct().delete(*keys)


def test_cleanly_stopped_primary_does_not_wait_for_its_replica(all_instances, primary):
    [replica] = [server for server in all_instances.values() if server is not primary]
    replica.run(f"systemctl stop {replica.unit}")
    try:
        primary.run(f"systemctl restart {primary.unit}")
        assert extract_codes(primary.run(f"cat /var/lib/cistern-start-guard/{primary.unit}.report")) == []
    finally:
        replica.run(f"systemctl start {replica.unit}")
    wait_for(lambda: replica.direct().info().get("master_link_status") == "up", 60)
