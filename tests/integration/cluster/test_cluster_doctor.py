"""The doctor reports the faults of a Redis Cluster, and nothing else."""

from local_doctor import diagnose

# These nodes have neither TLS nor a firewall.
EXPECTED = "cluster-bus-open"


def cluster_findings(cluster):
    findings = diagnose(cluster.deployment).document["findings"]
    return {
        (item["id"], item["host"]) for item in findings if item["id"].startswith("cluster-") and item["id"] != EXPECTED
    }


def test_healthy_cluster_has_no_findings(cluster):
    assert cluster_findings(cluster) == set()


def test_reports_open_slots(cluster):
    source, target = cluster.primaries()[:2]
    slot = cluster.slots(source)[0]
    cluster.open_slot(slot, source, target)
    try:
        assert cluster_findings(cluster) == {("cluster-slots-open", source.name)}
    finally:
        for node in (source, target):
            node.call("CLUSTER", "SETSLOT", slot, "STABLE")


def test_reports_a_primary_without_a_replica(cluster):
    primary = cluster.primaries()[0]
    replica = cluster.replica_of(primary)
    replica.service.kill()
    try:
        assert cluster_findings(cluster) == {("cluster-replicas-missing", primary.name)}
    finally:
        replica.service.start()
