"""The doctor lists symptoms under their cause, and probes only what a user's ACL rules allow."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor.spec import Access
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import report
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.diagnosis import load_definitions
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.permissions import derive_access
from deep_merge import deep_merge
from doctor_evidence import HOSTS, STOPPED, evaluate_changes, make_healthy_citus_groups

FULL = {"machine": {"disks": {"/var/lib/redis": {"free": 0}}}, "redis": {"later": {"rdb_last_bgsave_status": "err"}}}
REPLICAS_DOWN = {f"192.0.2.1{number} 6379": ["slave", "s_down"] for number in (2, 3)}


def test_causes_are_findings_and_never_explain_themselves():
    definitions = load_definitions()

    def visit(code, path):
        assert code not in path, path
        for cause in (
            definitions[code].caused_by + definitions[code].caused_by_peer + definitions[code].caused_by_primary
        ):
            visit(cause, [*path, code])

    for code in definitions:
        visit(code, [])


def test_full_disks_blame_neither_a_firewall_nor_a_buffer():
    have = {host: {**FULL, "sentinel": {"monitors": {"cache": {"replicas": REPLICAS_DOWN}}}} for host in HOSTS}
    have["redis2"] = deep_merge(have["redis2"], {"redis": {"full_syncs": 9, "later": {"master_link_status": "down"}}})
    found, evidence = evaluate_changes({"have": have})
    assert [(each.code, each.subject) for each in found if not each.cause] == [("DISK_FULL", host) for host in HOSTS]
    assert {"SENTINEL_REPLICA_UNREACHABLE", "REPLICATION_FULL_SYNC_REPEATED"} <= {each.code for each in found}
    document = records.dump(report.build_json_report(found, evidence, ""))
    for text in (str(document), "\n".join(report.format_report(found, evidence))):
        assert "firewall" not in text and "buffer" not in text and "bgsave" in text
        assert "cannot reach" not in text
    first, second = document["findings"][:2]
    assert first["symptoms"][0] == {"id": "REDIS_DISK_ERROR", "host": "redis1"} and second["id"] == "REDIS_DISK_ERROR"
    assert second["cause"] == {"id": "DISK_FULL", "host": "redis1"}


def test_full_disk_of_one_replica_does_not_explain_that_another_is_unreachable():
    down = {"sentinel": {"monitors": {"cache": {"replicas": {"192.0.2.13 6379": ["slave", "s_down"]}}}}}
    found, _evidence = evaluate_changes({"have": {"redis1": down, "redis2": FULL}})
    assert [each.cause for each in found if each.code == "SENTINEL_REPLICA_UNREACHABLE"] == [None]


def test_warning_that_causes_an_outage_is_listed_first_among_the_critical_findings():
    have = {"redis1": {"redis": {"later": {"min_slaves_good_slaves": 0}}}, "redis3": {"redis": STOPPED}}
    lines = report.format_report(*evaluate_changes({"have": have}))
    assert lines[2:4] == ["CRITICAL", "  redis3 (cache)"] and "REDIS_STOPPED" in lines[4]
    assert "REDIS_TOO_FEW_REPLICAS" in lines[-1]


@pytest.mark.parametrize(
    ("rules", "prefix", "reads", "writes"),
    [
        ("~* +@all -@dangerous", "", True, True),
        ("allkeys allcommands -@write", "", True, False),
        ("~cart:* +@read +SET", "cart:", True, True),
        ("%R~price:* ~cart:*:items:* +@string", "cart:x:items:", True, True),
        ("%R~price:* +@all", "price:", True, False),
        ("~* resetkeys ~a:* +@hash", "a:", False, False),
        # SET with XX would overwrite this key.
        ("~counter +@all", "", False, False),
        ("+ping (~* +@all)", "", False, False),
    ],
)
def test_probe_follows_the_rules_of_the_user(rules, prefix, reads, writes):
    assert derive_access("shop", rules) == Access("shop", prefix, reads, writes)


def test_no_run_is_suggested_for_an_expiring_ca():
    have = {"redis1": {"redis": {"certificates": {"/tls/ca.crt": {"expires": 1003600}}}}}
    [finding], _evidence = evaluate_changes({"have": have})
    assert (finding.code, finding.remedy) == ("CERTIFICATE_EXPIRING", "")


FAILED_PROBE = {"app": {"database": {"serves": False, "error": "timeout"}}}
FULL_DATABASE_DISK = {"machine": {"disks": {"/var/lib/postgresql": {"free": 0}}}}
STOPPED_NODE = {"unit": {"active": "failed", "sub": "failed", "pid": 0}, "sockets": [], "member": {"role": None}}


def list_causes(have):
    found, _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert len(found) > 1
    return {(each.code, each.subject) for each in found if not each.cause}


def test_expired_certificates_explain_a_lost_etcd_quorum():
    members = {name: {"is_healthy": False} for name in ("db1", "db2", "db3")}
    citus = {"certificates": {"/etc/ssl/cistern-citus/node.crt": {"expires": 1}}, "member": {"etcd_error": "timeout"}}
    have = {name: {"citus": citus, "etcd": {"members": members}} for name in members}
    assert list_causes(have) == {("CERTIFICATE_EXPIRED", name) for name in members}


def test_full_disk_explains_a_failed_worker_and_the_failed_probe():
    no_leader = {"citus": {"member": {"group": {"leader": ""}}}}
    have = {"db3": no_leader, "db4": {**FULL_DATABASE_DISK, "citus": STOPPED_NODE}, "watch1": FAILED_PROBE}
    assert list_causes(have) == {("DISK_FULL", "db4")}


@pytest.mark.parametrize("other", [{"db3": FULL_DATABASE_DISK}, {"redis2": {"machine": FULL["machine"]}}])
def test_full_disk_of_a_standby_or_of_redis_does_not_explain_a_failed_database_probe(other):
    assert ("ENV_DATABASE_PROBE_FAILED", "watch1") in list_causes({**other, "watch1": FAILED_PROBE})


@pytest.mark.parametrize("result", ["exit-code", "signal", "timeout", "success"])
def test_obstacle_explains_a_unit_that_a_run_has_stopped_after_a_failed_start(result):
    code, cause = ("REDIS_STOPPED", None) if result == "success" else ("REDIS_FAILED", "UNIT_CANNOT_START")
    obstacles = {"redis-server.service": [{"code": "UNIT_PATH_MISSING", "problem": "the hook is missing"}]}
    stopped = deep_merge(STOPPED, {"unit": {"active": "inactive", "result": result}})
    found = evaluate_changes({"have": {"redis2": {"redis": stopped, "start_obstacles": obstacles}}})[0]
    [finding] = [each for each in found if each.code == code]
    assert (finding.cause and finding.cause.code) == cause


def test_stopped_standby_explains_blocked_commits_and_their_locks():
    transactions = [
        {"pid": 7, "event": "SyncRep", "seconds": 9, "state_seconds": 9},
        {"pid": 8, "blockers": [7], "lock_seconds": 8},
    ]
    have = {"db3": {"citus": STOPPED_NODE}, "db4": {"citus": {"activity": {"transactions": transactions}}}}
    assert list_causes(have) == {("CITUS_FAILED", "db3")}


COMMIT_WAITS = {"transactions": [{"pid": 7, "event": "SyncRep", "seconds": 9, "state_seconds": 9}]}
BLOCKED_BY_DB3 = {"citus": {"activity": {**COMMIT_WAITS, "synchronous": ["db3"]}}}
FROZEN = {"machine": {"frozen": {"patroni@17-citus.service": [4711]}}}


@pytest.mark.parametrize(
    ("have", "host"),
    [
        (
            {"db3": {"citus": {"member": {"group": {"leader": ""}}}}, "db4": {**FROZEN, "citus": {"metadata": None}}},
            "db4",
        ),
        ({"db3": FROZEN, "db4": BLOCKED_BY_DB3}, "db3"),
        ({"db2": {"machine": {"frozen": {"cistern-pgbouncer-citus.service": [4711]}}}}, "db2"),
    ],
    ids=["postmaster", "WAL receiver", "PgBouncer"],
)
def test_frozen_process_explains_the_outage(have, host):
    assert list_causes({**have, "watch1": FAILED_PROBE}) == {("PROCESS_FROZEN", host)}


def test_blocked_commits_name_the_connected_standby_and_disconnect_it():
    [finding], _evidence = evaluate_changes({"have": {"db4": BLOCKED_BY_DB3}}, make_healthy_citus_groups)
    assert finding.evidence["standby"] == "db3" and "pg_terminate_backend" in finding.remedy
