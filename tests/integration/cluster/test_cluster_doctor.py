"""The doctor reports the faults of a Redis Cluster, and nothing else."""

import itertools

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.slots import compute_key_slot
from local_doctor import diagnose_deployment
from messages import Message

# These nodes have neither TLS nor a firewall.
EXPECTED = "CLUSTER_BUS_OPEN"


def cluster_findings(cluster):
    findings = diagnose_deployment(cluster.deployment).document["findings"]
    return {
        (item["id"], item["host"]) for item in findings if item["id"].startswith("CLUSTER_") and item["id"] != EXPECTED
    }


def test_doctor_has_no_findings_for_a_healthy_cluster(cluster):
    assert cluster_findings(cluster) == set()


def test_doctor_has_no_warnings_for_a_durable_cluster(cluster):
    primary = cluster.primaries()[0]
    client, policy = primary.client(), primary.call("CONFIG GET", "maxmemory-policy")["maxmemory-policy"]
    slot = cluster.slots(primary)[0]
    tag = next(f"{{{number}}}" for number in itertools.count() if compute_key_slot(b"%d" % number) == slot)
    keys = [f"{tag}job:{number}" for number in range(2000)]
    client.config_set("maxmemory-policy", "noeviction")
    try:
        client.mget(keys)
        client.mset(dict.fromkeys(keys, 1))
        found = diagnose_deployment(cluster.deployment)
    finally:
        client.delete(*keys)
        client.config_set("maxmemory-policy", policy)
    assert not found.critical | found.of("warning"), found.output


def test_doctor_reports_slots_left_in_migrating_state(cluster):
    source, target = cluster.primaries()[:2]
    slot = cluster.slots(source)[0]
    cluster.open_slot(slot, source, target)
    try:
        assert cluster_findings(cluster) == {("CLUSTER_SLOTS_OPEN", source.name)}
    finally:
        for node in (source, target):
            node.call("CLUSTER", "SETSLOT", slot, "STABLE")


def test_doctor_reports_a_primary_without_a_replica(cluster):
    primary = cluster.primaries()[0]
    replica = cluster.replica_of(primary)
    replica.service.kill()
    try:
        assert cluster_findings(cluster) == {("CLUSTER_REPLICAS_MISSING", primary.name)}
        assert not cluster.deployment.health().failures and not diagnose_deployment(cluster.deployment).critical
    finally:
        replica.service.start()


def test_health_check_and_doctor_report_a_stopped_shard_as_critical(cluster):
    primary = cluster.primaries()[0]
    shard = [cluster.replica_of(primary), primary]
    for node in shard:
        node.service.stop()
    try:
        verdict, found = cluster.deployment.health(), diagnose_deployment(cluster.deployment)
    finally:
        for node in shard:
            node.service.start()
    assert verdict.failures == [Message("CLUSTER_SLOTS_UNCOVERED", primary.name)]
    assert "CLUSTER_SLOTS_UNCOVERED" in {name for name, _host in found.critical}
    assert ("REDIS_STOPPED", primary.name) in found.critical
