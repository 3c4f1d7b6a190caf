"""The doctor, the run's health check and the exporter's query detect the same faults of Citus nodes."""

import functools
import shlex
from unittest import mock

import psycopg2
import pytest
import yaml
from ansible_collections.cistern.core.plugins.module_utils.citus.catalog_objects import CatalogObject
from ansible_collections.cistern.core.plugins.module_utils.citus.session import STORED_SETTINGS
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection, Node
from ansible_collections.cistern.core.plugins.module_utils.doctor import activity
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus as probe
from ansible_collections.cistern.core.plugins.module_utils.doctor.spec import CitusServer
from ansible_collections.cistern.core.plugins.module_utils.host import records
from doctor_evidence import ROOT, evaluate_changes
from local_citus import APPLICATION, DATABASE
from local_host import run_module
from local_postgres import LocalPostgres
from waiting import wait_for

EXPORTER_QUERIES = yaml.safe_load((ROOT / "roles/monitoring/files/etc/cistern/postgres-exporter-citus.yml").read_text())


def diagnose(cluster):
    """Return the findings for the coordinator's view of the nodes."""
    coordinator, nodes = cluster.coordinator, [Node(**node.inventory_entry()) for node in cluster.nodes]
    server = CitusServer("", "", [], coordinator.port, [], DATABASE, "", "", [], nodes=nodes)
    local = functools.partial(Connection, socket_dir=str(coordinator.socket_dir), user=coordinator.user)
    with mock.patch.object(probe, "Connection", local):
        health = records.dump(probe.check_cluster(server))
    return evaluate_changes({"have": {"db1": {"citus": {"health": health}}}})[0]


def assert_reported(cluster, code):
    options = {
        **cluster.coordinator.module_params(DATABASE),
        "nodes": [node.inventory_entry() for node in cluster.nodes],
    }
    [problem], [finding] = run_module("citus_health", {**options, "timeout": 0})["health"], diagnose(cluster)
    assert (problem["code"], problem["severity"]) == (finding.code, finding.severity) == (code, "critical")
    assert cluster.workers[0].name in finding.problem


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


def test_doctor_reports_a_damaged_page_until_the_counter_is_reset(empty_cluster):
    node = empty_cluster.coordinator

    def list_codes():
        have = {"db1": {"citus": {"activity": node.value(activity.QUERY)}}}
        return [each.code for each in evaluate_changes({"have": have})[0]]

    node.sql("CREATE TABLE damaged AS SELECT generate_series(1, 100) AS id")
    path = node.data_dir / node.value("SELECT pg_relation_filepath('damaged')")
    assert list_codes() == []
    node.stop()
    with path.open("r+b") as file:
        file.seek(8000)
        file.write(b"damage")
    node.start()
    with pytest.raises(psycopg2.errors.DataCorrupted):
        node.sql("SELECT count(*) FROM damaged")
    assert wait_for(list_codes, 30) == ["CITUS_PAGES_DAMAGED"]
    node.sql("DROP TABLE damaged")
    node.sql("SELECT pg_stat_reset()")
    assert list_codes() == []


def test_fix_drops_a_logical_slot_without_naming_its_database(empty_cluster):
    node = empty_cluster.coordinator
    node.sql("SELECT pg_create_logical_replication_slot('unused', 'pgoutput')")
    [slot] = node.value(activity.QUERY)["slots"]
    have = {"db1": {"citus": {"activity": {"slots": [{**slot, "retained_bytes": 1 << 30}]}}}}
    [finding] = evaluate_changes({"have": have})[0]
    words = shlex.split(finding.remedy)
    assert words[words.index("-d") + 1] == "postgres"
    node.sql(words[words.index("-c") + 1], database="postgres")
    assert node.value(activity.QUERY)["slots"] == []


def test_unqualified_create_of_the_superuser_fails_on_every_node(empty_cluster):
    create = "CREATE FUNCTION {}slug() RETURNS int LANGUAGE sql AS 'SELECT 1'"
    for node in empty_cluster.nodes:
        # CitusNode.sql() would replace the stored search_path.
        with pytest.raises(psycopg2.errors.InvalidSchemaName):
            LocalPostgres.sql(node, create.format(""), database=DATABASE, options="-c citus.enable_ddl_propagation=off")
    node = empty_cluster.coordinator
    with pytest.raises(psycopg2.errors.ReservedName):
        node.sql(f"CREATE SCHEMA {STORED_SETTINGS['search_path']}", user=APPLICATION)
    assert node.value(probe.CATALOG_OBJECTS_QUERY) is None
    node.sql(create.format("pg_catalog."))
    [found] = node.value(probe.CATALOG_OBJECTS_QUERY)
    assert found == {"kind": "function", "name": "pg_catalog.slug()"}
    node.sql(CatalogObject(**found).statement)
    assert [each.value(probe.CATALOG_OBJECTS_QUERY) for each in empty_cluster.nodes] == [None] * 3
