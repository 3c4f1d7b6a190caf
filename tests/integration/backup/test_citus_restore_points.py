"""Restore points of a Citus cluster that is in use."""

import time

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import nodes, retention
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from local_citus import APPLICATION
from local_citus_backups import create_point, run_job
from messages import raises
from restore_point_load import hold_transaction, start_cluster, write_continuously

pytestmark = pytest.mark.real_citus


@pytest.fixture(scope="module")
def cluster():
    with start_cluster() as created:
        yield created


def list_points(cluster):
    return run_job(cluster, cluster.coordinator, "list").points


def test_long_transaction_is_named_and_no_client_waits_for_it(cluster, monkeypatch):
    monkeypatch.setattr(nodes, "LOCK_SECONDS", 2)
    node = cluster.coordinator
    with (
        write_continuously([node], pause=0.01, options="-c lock_timeout=200ms"),
        hold_transaction(node, 60) as pid,
        raises(BackupFailed, "BACKUP_POINT_BLOCKED", pid, APPLICATION),
    ):
        create_point(cluster)


def test_delayed_restore_point_records_when_it_was_written(cluster):
    began = time.time()
    with hold_transaction(cluster.coordinator, 4):
        create_point(cluster)
    ended = time.time()
    assert began + 4 <= list_points(cluster)[0].at <= ended


@pytest.mark.parametrize("pause_workers", [False, True])
def test_restore_point_succeeds_under_continuous_two_phase_commits(cluster, pause_workers):
    with write_continuously([cluster.coordinator, *cluster.nodes]):
        name = run_job(cluster, cluster.coordinator, "point", pause_workers=pause_workers).name
    assert list_points(cluster)[0].name == name


def test_old_automatic_restore_points_are_removed_from_the_repository(cluster, monkeypatch):
    create_point(cluster, name="named")
    old = create_point(cluster).name
    monkeypatch.setattr(retention, "SPACING_BY_AGE", {0: 10**10})
    new = create_point(cluster).name
    assert {point.name for point in list_points(cluster)} & {"named", old, new} == {"named", new}
