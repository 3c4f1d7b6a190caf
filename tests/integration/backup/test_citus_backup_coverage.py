"""After a change of the nodes or the repository, the inspection and the doctor agree with the restore's plan."""

import dataclasses
import shutil

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.citus import client, coverage
from ansible_collections.cistern.core.plugins.module_utils.citus.cluster import find_health_problems, read_metadata
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.drift import detect_cluster_drift
from ansible_collections.cistern.core.plugins.module_utils.citus.nodes.spec import NodesSpec
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from ansible_collections.cistern.core.plugins.module_utils.doctor.citus import read_backups
from ansible_collections.cistern.core.plugins.module_utils.doctor.spec import Repository
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus import restore
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.findings import database
from doctor_evidence import build_diagnosis, make_unit_state
from local_citus import DATABASE, LocalCitus, create_node_template
from local_citus_backups import create_point, enable_archiving, repository_of, run_job
from messages import Message, raises
from waiting import wait_for


@pytest.fixture
def cluster():
    with create_node_template() as template, LocalCitus(template) as created:
        yield created


def is_due(cluster, **changes):
    node, stanzas = cluster.coordinator, [each.name for each in cluster.nodes]
    paths = (str(node.directory / name) for name in ("job.json", "facts.json"))
    spec = dataclasses.replace(coverage.CoverageSpec(str(repository_of(cluster)), stanzas, *paths), **changes)
    with client.connect(Connection(**node.module_params(DATABASE))) as session:
        metadata = read_metadata(session)
    return coverage.is_backup_due(spec, metadata)


def is_reported(cluster):
    hosts, evidence = {}, {}
    for number, node in enumerate(cluster.nodes, 1):
        hosts[node.name] = {**citus_specs.VARIABLES, "ansible_host": f"192.0.2.{number}"}
        backup = read_backups(Repository(str(node.directory / "pgbackrest.conf"), node.name), node.user)
        assert not backup.error
        evidence[node.name] = {"citus": {"unit": make_unit_state(), "backup": records.dump(backup)}}
    want = {"hosts": hosts, "groups": {"citus": [*hosts], "citus_coordinator": [cluster.coordinator.name]}}
    return "CITUS_BACKUP_INCOMPLETE" in [
        each.code for each in database.collect_findings(build_diagnosis(want, evidence))
    ]


def is_restorable(cluster):
    listing = run_job(cluster, cluster.coordinator, "list")
    nodes = [
        restore.Target(each.name, each.address, each.port, each is cluster.coordinator, each.name)
        for each in cluster.nodes
    ]
    repository = restore.Repository(listing.points, listing.backups)
    return not restore.plan_cluster_restore(restore.Request("latest", nodes), repository, {}, {}).errors


def assert_backup_closes_the_gap(cluster):
    """Run the jobs that tasks/cover.yml starts."""
    assert (is_due(cluster), is_reported(cluster), is_restorable(cluster)) == (True, True, False)
    for node in cluster.nodes:
        run_job(cluster, node, "differential")
    assert is_due(cluster), "a rerun must complete an interrupted run"
    create_point(cluster, name="")
    assert (is_due(cluster), is_reported(cluster), is_restorable(cluster)) == (False, False, True)


def test_latest_can_be_restored_after_enabling_backups_and_after_adding_or_removing_a_worker(cluster):
    for start in (lambda: cluster.coordinator, cluster.start_worker):
        node = start()
        enable_archiving(cluster, node)
        cluster.run("citus_node")
        run_job(cluster, node, "stanza")
        assert_backup_closes_the_gap(cluster)
    assert is_due(cluster, repository="another")

    cluster.run("citus_node", absent=cluster.workers[0])
    cluster.workers.clear()
    assert_backup_closes_the_gap(cluster)


def list_run_warnings(cluster):
    """Return the findings of a run's first inspection and those of its final health check."""
    where = cluster.coordinator.module_params(DATABASE)
    coordinator, *workers = (each.inventory_entry() for each in cluster.nodes)
    spec = records.load(NodesSpec, {**where, "coordinator": coordinator, "nodes": workers, "timeout": 1, "poll": 1})
    return detect_cluster_drift(spec).health, find_health_problems(Connection(**where), spec.hosts, with_warnings=True)


def test_run_reports_an_emptied_repository_until_the_operator_confirms_a_new_one(cluster):
    worker = cluster.start_worker()
    for node in cluster.nodes:
        enable_archiving(cluster, node)
    cluster.run("citus_node")
    for node in cluster.nodes:
        run_job(cluster, node, "stanza")
        assert not run_job(cluster, node, "full").warning
    create_point(cluster, name="")

    for directory in repository_of(cluster).iterdir():
        shutil.rmtree(directory)
    worker.sql("SELECT pg_create_restore_point('fill'), pg_switch_wal()")
    wait_for(lambda: list_run_warnings(cluster)[0], 30)
    for found in list_run_warnings(cluster):
        assert Message("CITUS_ARCHIVE_FAILING", worker.name, "cistern.core.citus_backup") in found

    for node in cluster.nodes:
        with raises(BackupFailed, "BACKUP_REPOSITORY_LOST"):
            run_job(cluster, node, "check")
    assert is_due(cluster)
    # The steps of a run with the confirmation.
    for node in cluster.nodes:
        (node.directory / "facts.json").unlink()
        run_job(cluster, node, "stanza")
        run_job(cluster, node, "differential")
    create_point(cluster, name="")
    assert list_run_warnings(cluster) == ([], [])
    assert (is_due(cluster), is_reported(cluster), is_restorable(cluster)) == (False, False, True)
    for node in cluster.nodes:
        assert run_job(cluster, node, "verify").message == Message("BACKUP_VERIFY")
