"""Doctor findings for a Redis Cluster that depend on TLS or packet filtering."""

import contextlib
import functools
import shlex
import subprocess

import doctor_run
import faults
import pytest
from waiting import wait_for

UNKNOWN_NODE_PORT = 7000
BLOCK_PORT = """
table inet fault {{
  chain in {{ type filter hook input priority 0; tcp dport {port} drop; }}
}}
"""


@pytest.fixture
def diagnose(playbook, inventory, tmp_path):
    return functools.partial(doctor_run.run_doctor, playbook, inventory, tmp_path / "doctor.json")


def cluster_findings(report):
    """Return {(id, host)}, ignoring the placement of primaries, which depends on earlier tests."""
    findings = [finding for finding in report.document["findings"] if finding["id"].startswith("CLUSTER_")]
    return {(finding["id"], finding["host"]) for finding in findings if finding["id"] != "CLUSTER_MACHINE_MAJORITY"}


@contextlib.contextmanager
def unknown_node(cluster, host):
    """Add a node that is not in the inventory. It has the cluster's certificate and no password."""
    tls = "/etc/ssl/cistern-redis/feed"
    server = (
        f"redis-server --port 0 --tls-port {UNKNOWN_NODE_PORT} --tls-cluster yes --tls-auth-clients no "
        f"--tls-cert-file {tls}/redis.crt --tls-key-file {tls}/redis.key --tls-ca-cert-file {tls}/ca.crt "
        "--cluster-enabled yes --protected-mode no --daemonize yes --save ''"
    )
    cli = f"redis-cli --tls --cacert {tls}/ca.crt -p {UNKNOWN_NODE_PORT}"
    faults.run_on_host(host, f"mkdir -p /run/unknown-node && cd /run/unknown-node && {server}")
    try:
        wait_for(lambda: faults.run_on_host(host, f"{cli} ping || true") == "PONG", 60)
        faults.run_on_host(host, f"{cli} cluster meet {host.address} {host.port} {host.ports()[1]}")
        wait_for(lambda: len(cluster.members(host)) > len(cluster.nodes), 60)
        yield
    finally:
        faults.run_on_host(host, f"{cli} shutdown nosave; rm -r /run/unknown-node")


def test_command_suggested_by_the_doctor_removes_an_unknown_cluster_node(diagnose, cluster):
    host = cluster.nodes[0]
    with unknown_node(cluster, host):
        report = diagnose()
        assert report.code == 2 and cluster_findings(report) == {("CLUSTER_UNKNOWN_NODE", host.name)}, report.output
        password = shlex.quote(host.vars["redis_password"])
        fix = shlex.quote(report.get_fix("CLUSTER_UNKNOWN_NODE", host.name))
        faults.run_on_host(host, f"printf '%s\\n' {password} | bash -c {fix}")
        wait_for(lambda: all(len(cluster.members(node)) == len(cluster.nodes) for node in cluster.nodes), 30)


def test_doctor_reports_a_blocked_cluster_bus(diagnose, cluster):
    """The node's outgoing connections still work, so its peers do not mark it as failed."""
    blocked, *peers = cluster.nodes
    blocked_id = cluster.call(blocked, "CLUSTER", "MYID")

    def has_overdue_ping(peer):
        [sent_ms] = [int(fields[4]) for fields in cluster.members(peer) if fields[0] == blocked_id]
        return sent_ms and cluster.call(peer, "TIME")[0] - sent_ms / 1000 > 2

    rules = BLOCK_PORT.format(port=blocked.ports()[1])
    subprocess.run([*faults.build_netns_prefix(blocked), "nft", "-f", "-"], input=rules, text=True, check=True)
    try:
        wait_for(lambda: has_overdue_ping(peers[0]), 60)
        report = diagnose()
    finally:
        faults.heal_partition(blocked)
    wait_for(lambda: not any(map(has_overdue_ping, peers)), 120)
    assert cluster_findings(report) == {("CLUSTER_BUS_BLOCKED", peers[0].name)}, report.output
