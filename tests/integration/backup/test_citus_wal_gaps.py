"""A missing mount or a gap in the WAL archive is detected, and only complete restore points count."""

import contextlib
import json
import re
import shutil

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import metrics as job_metrics
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, Damaged
from ansible_collections.cistern.core.plugins.module_utils.doctor.citus import read_backups
from ansible_collections.cistern.core.plugins.module_utils.doctor.spec import Repository
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus import restore
from local_citus import DATABASE, LocalCitus, create_node_template
from local_citus_backups import create_point, enable_archiving, repository_of, run_job
from local_postgres import run_as_os_user
from messages import Message, raises
from waiting import wait_for

CONTENT = "SELECT count(*), md5(string_agg(id || body, ',' ORDER BY id)) FROM notes"


@pytest.fixture(scope="module")
def template():
    with create_node_template() as created:
        yield created


@pytest.fixture
def cluster(template, monkeypatch):
    """A coordinator and a worker with a table each, a full backup and the restore point `first`."""
    # The jobs have no schedules here.
    monkeypatch.setattr(job_metrics, "compute_longest_schedule_interval", lambda _calendar: None)
    with LocalCitus(template) as created:
        created.start_worker()
        for node in created.nodes:
            enable_archiving(created, node)
            node.sql("CREATE TABLE notes (id serial, body text)")
        created.run("citus_node")
        for node in created.nodes:
            run_job(created, node, "stanza")
            run_job(created, node, "full")
        write(created)
        create_point(created, name="first")
        yield created


def write(cluster):
    """Fill and close a WAL segment on each node. Return the name of the worker's."""
    for node in cluster.nodes:
        node.sql("INSERT INTO notes (body) SELECT md5(random()::text) FROM generate_series(1, 100)")
        segment = node.value("SELECT pg_walfile_name(pg_switch_wal())")
    return segment


def read_content(cluster):
    return [node.sql(CONTENT) for node in cluster.nodes]


def delete_segment(cluster, segment):
    [path] = repository_of(cluster).glob(f"archive/{cluster.workers[0].name}/*/*/{segment}-*")
    path.unlink()


@contextlib.contextmanager
def unmounted(cluster, node):
    """Give one node a directory on its local disk in place of the repository, and yield that directory."""
    config, local = node.directory / "pgbackrest.conf", node.directory / "mount-point"
    run_as_os_user("mkdir", "-p", local)
    original = config.read_text()
    config.write_text(original.replace(f"={repository_of(cluster)}\n", f"={local}\n"))
    yield local
    config.write_text(original)


def parse_metrics(path):
    found = re.findall(r"^cistern_citus_backup_(\w+)\S* (\S+)$", path.read_text(), re.MULTILINE)
    return {name: float(value) for name, value in found}


def read_repository(cluster):
    listing = run_job(cluster, cluster.coordinator, "list")
    return restore.Repository(listing.points, listing.backups)


def list_points(cluster):
    return [line.split()[0] for line in restore.format_restore_points(read_repository(cluster))]


def plan(cluster, to):
    nodes = [restore.Target(n.name, n.address, n.port, n is cluster.coordinator, n.name) for n in cluster.nodes]
    return restore.plan_cluster_restore(restore.Request(to, nodes), read_repository(cluster), {}, {})


def restore_latest(cluster):
    plans = plan(cluster, "latest").nodes
    for node in cluster.nodes:
        directory = node.directory / "fetched"
        run_as_os_user("mkdir", "-m700", directory)
        paths = {"directory": str(directory), "tablespaces": str(node.directory / "tablespaces")}
        (node.directory / "request.json").write_text(json.dumps(records.dump(plans[node.name]) | paths))
        run_job(cluster, node, "fetch")
        node.stop()
        shutil.copyfile(node.data_dir / "postgresql.conf", directory / "postgresql.conf")
        shutil.rmtree(node.data_dir)
        directory.rename(node.data_dir)
    for node in cluster.nodes:
        node.start()


def test_restore_across_a_gap_is_refused_and_the_point_after_the_new_backup_has_all_data(cluster):
    coordinator, [worker] = cluster.coordinator, cluster.workers
    segment = write(cluster)
    create_point(cluster, name="across")
    delete_segment(cluster, segment)

    assert (
        segment
        in read_backups(
            Repository(str(coordinator.directory / "pgbackrest.conf"), coordinator.name), coordinator.user
        ).gap
    )
    assert list_points(cluster) == ["first"]
    assert plan(cluster, "latest").point.name == "first"
    assert plan(cluster, "across").errors == [Message("RESTORE_WAL_INCOMPLETE", worker.name, segment, "first")]
    assert run_job(cluster, worker, "verify").message == Message("BACKUP_VERIFY", "first")
    metrics = coordinator.directory / "backup.prom"
    with raises(BackupFailed, "BACKUP_WAL_GAP", worker.name, segment):
        run_job(cluster, coordinator, "point", metrics=str(metrics))
    assert parse_metrics(metrics)["restore_point_timestamp_seconds"] == plan(cluster, "first").point.at

    assert not run_job(cluster, coordinator, "check").name
    assert run_job(cluster, worker, "check").name.endswith("F")
    assert not run_job(cluster, worker, "check").name
    # Retention is one full backup, but the new one has no restore point yet.
    assert list_points(cluster) == ["first"]
    write(cluster)
    create_point(cluster, name="healed")
    expected = read_content(cluster)
    write(cluster)
    assert list_points(cluster) == ["healed", "first"]
    restore_latest(cluster)
    assert read_content(cluster) == expected


def test_wal_is_followed_across_timelines_and_needs_their_history(cluster):
    restore_latest(cluster)
    write(cluster)
    create_point(cluster, name="second")
    assert list_points(cluster) == ["second", "first"]

    [worker] = cluster.workers
    next(repository_of(cluster).glob(f"archive/{worker.name}/*/00000002.history")).unlink()
    assert plan(cluster, "second").errors == [Message("RESTORE_WAL_INCOMPLETE", "00000002.history")]
    assert run_job(cluster, worker, "check").name
    create_point(cluster, name="third")
    expected = read_content(cluster)
    restore_latest(cluster)
    assert read_content(cluster) == expected


def test_no_node_expires_the_last_usable_point_for_an_unusable_one(cluster):
    coordinator, [worker] = cluster.coordinator, cluster.workers
    label = run_job(cluster, worker, "full").name
    run_job(cluster, coordinator, "full")
    create_point(cluster, name="second")
    shutil.rmtree(repository_of(cluster) / "backup" / worker.name / label)
    assert list_points(cluster) == ["second", "first"], "the worker's earlier backup still reaches it"

    segment = write(cluster)
    create_point(cluster, name="third")
    delete_segment(cluster, segment)
    for node in cluster.nodes:
        assert run_job(cluster, node, "full").message == Message("BACKUP_CREATE", "BACKUP_EXPIRY_DEFERRED")
    assert list_points(cluster) == ["second", "first"]


@pytest.mark.parametrize("index", [0, 1], ids=["coordinator", "worker"])
def test_no_job_starts_a_repository_in_place_of_an_unmounted_one_and_no_wal_is_lost(cluster, index):
    node = cluster.nodes[index]
    metrics = node.directory / "backup.prom"
    with unmounted(cluster, node) as local:
        write(cluster)
        for operation in ("check", "stanza", "full", "differential", "verify", "list", "point")[: 7 - index]:
            metrics.unlink(missing_ok=True)
            with raises(BackupFailed, "BACKUP_REPOSITORY_LOST", f"cistern_confirm={DATABASE}:repository"):
                run_job(cluster, node, operation, metrics=str(metrics))
            assert operation == "list" or parse_metrics(metrics)["repository_reachable"] == 0
        wait_for(lambda: node.value("SELECT last_failed_time > last_archived_time FROM pg_stat_archiver"), 30)
        assert list(local.iterdir()) == []
    write(cluster)
    create_point(cluster, name="remounted")
    expected = read_content(cluster)
    restore_latest(cluster)
    assert read_content(cluster) == expected


def test_stanza_below_the_mount_point_is_not_mistaken_for_the_repository(cluster):
    [worker] = cluster.workers
    with unmounted(cluster, worker):
        config = worker.directory / "pgbackrest.conf"
        run_as_os_user("pgbackrest", f"--config={config}", f"--stanza={worker.name}", "stanza-create")
        write(cluster)
        with raises(BackupFailed, "BACKUP_REPOSITORY_LOST"):
            run_job(cluster, worker, "check")
        with raises(BackupFailed, "BACKUP_WAL_GAP", worker.name):
            create_point(cluster)
    assert run_job(cluster, worker, "check").name
    name = create_point(cluster).name
    assert list_points(cluster) == [name, "first"]


def test_promoted_standby_knows_the_repository_although_it_has_taken_no_backup(cluster):
    [worker] = cluster.workers
    (worker.directory / "facts.json").unlink()
    (worker.data_dir / "standby.signal").touch()
    assert run_job(cluster, worker, "stanza", ha=True).is_skipped
    (worker.data_dir / "standby.signal").unlink()
    with unmounted(cluster, worker), raises(BackupFailed, "BACKUP_REPOSITORY_LOST"):
        run_job(cluster, worker, "check", ha=True)


def test_node_with_its_own_repository_finds_its_gap_itself(cluster):
    [worker] = cluster.workers
    (worker.directory / "facts.json").unlink()
    for part in ("archive", "backup"):
        shutil.rmtree(repository_of(cluster) / part / worker.name)
    with unmounted(cluster, worker) as local:
        run_job(cluster, worker, "stanza")
        run_job(cluster, worker, "full")
        segment = write(cluster)
        create_point(cluster)
        next(local.glob(f"archive/*/*/*/{segment}-*")).unlink()
        assert run_job(cluster, worker, "check").message == Message("BACKUP_CREATE", segment, "BACKUP_EXPIRY_DEFERRED")


def test_backup_with_a_damaged_page_is_restored_and_expired_around(cluster):
    worker = cluster.workers[0]
    worker.sql("CREATE INDEX damaged ON notes (id)")
    path = worker.data_dir / worker.value("SELECT pg_relation_filepath('damaged')")
    worker.stop()
    with path.open("r+b") as file:
        file.seek(8192 + 4000)
        file.write(b"damage")
    worker.start()
    [intact] = read_repository(cluster).backups[worker.name]
    for number in range(4):
        if number == 1:  # Retention would keep the last intact backup, and a restore would prefer it.
            options = (f"--config={worker.directory}/pgbackrest.conf", f"--stanza={worker.name}")
            run_as_os_user("pgbackrest", *options, f"--set={intact.label}", "expire")
        run_job(cluster, cluster.coordinator, "full")
        with raises(Damaged, "BACKUP_PAGE_CHECKSUM_ERRORS"):
            run_job(cluster, worker, "full")
        create_point(cluster)
    assert plan(cluster, "latest").nodes[worker.name].has_damaged_pages
    restore_latest(cluster)
