"""The doctor, the run's health check and the exporter's query detect the same faults of Citus nodes."""

import os
from unittest import mock

import yaml
from ansible_collections.cistern.core.plugins.module_utils.citus import health
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus as probe
from messages import extract_error_code
from ansible_collections.cistern.core.plugins.plugin_utils.common.severity import PROBLEMS
from doctor_evidence import ROOT, evaluate_changes
from local_citus import DATABASE

EXPORTER_QUERIES = yaml.safe_load((ROOT / "roles/monitoring/files/etc/cistern/postgres-exporter-citus.yml").read_text())


def diagnose(cluster):
    """Return the findings for the coordinator's view of the nodes."""
    coordinator = cluster.coordinator
    with mock.patch.dict(os.environ, PGHOST=str(coordinator.socket_dir), PGUSER=coordinator.user):
        view = probe.run_json_query({"port": coordinator.port, "database": DATABASE}, probe.NODES_QUERY)
    nodes = [{**node.inventory_entry(), "state": "present"} for node in cluster.nodes]
    want = {"cluster": {"database": DATABASE, "nodes": nodes}}
    return evaluate_changes({"want": want, "have": {"db1": {"citus": {"nodes": view}}}})[0]


def assert_reported(cluster, code):
    nodes = [node.inventory_entry() for node in cluster.nodes]
    assert list(
        map(
            extract_error_code,
            health.find_cluster_health_problems({**cluster.coordinator.module_params(DATABASE), "nodes": nodes}),
        )
    ) == [code]
    [finding] = diagnose(cluster)
    assert finding.id in PROBLEMS[code].findings and finding.severity == PROBLEMS[code].severity
    assert cluster.workers[0].name in finding.message


def test_doctor_reports_a_worker_that_is_inactive_or_read_only_or_stopped(empty_cluster):
    cluster, worker = empty_cluster, empty_cluster.workers[0]
    assert diagnose(cluster) == []

    cluster.sql("UPDATE pg_dist_node SET isactive = false WHERE nodename = %s", [worker.address])
    assert_reported(cluster, "CITUS_NODE_INACTIVE")
    cluster.run("citus_node")
    assert diagnose(cluster) == []

    assert worker.sql(EXPORTER_QUERIES["citus_local"]["query"]) == [(0, 0)]
    worker.configure({"default_transaction_read_only": "on"})
    worker.restart()
    assert_reported(cluster, "CITUS_NODE_READ_ONLY")
    assert worker.sql(EXPORTER_QUERIES["citus_local"]["query"]) == [(0, 1)]

    worker.stop()
    assert_reported(cluster, "CITUS_NODE_UNREACHABLE")
