"""Backups, restore points and verification of a Citus cluster with a local pgBackRest repository."""

import contextlib

import marker_library
import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.plugin_utils.citus import restore
from local_citus import APPLICATION, DATABASE, LocalCitus, create_node_template
from local_citus_backups import create_point, enable_archiving, repository_of, run_job
from messages import Message, raises


@pytest.fixture(scope="module")
def cluster():
    """A coordinator and a worker, each with a full backup."""
    with create_node_template() as template, LocalCitus(template) as created:
        created.start_worker()
        for node in created.nodes:
            enable_archiving(created, node)
        created.run("citus_node")
        for node in created.nodes:
            run_job(created, node, "stanza")
            run_job(created, node, "full")
        yield created


def test_backup_verification_replays_wal_exactly_up_to_the_restore_point(cluster):
    coordinator = cluster.coordinator
    coordinator.sql("CREATE TABLE events AS SELECT generate_series(1, 1234) AS id")
    name = run_job(cluster, coordinator, "point").name
    coordinator.sql("DELETE FROM events WHERE id > 1000")
    # This job switches to a new WAL segment and waits until the deletion is archived.
    run_job(cluster, coordinator, "stanza")
    assert run_job(cluster, coordinator, "verify").message == Message("BACKUP_VERIFY", name, 1234)
    assert list(coordinator.directory.glob("*verify*")) == []


def test_backup_verification_loads_no_library_that_the_backup_names(cluster):
    coordinator = cluster.coordinator
    library, marker = coordinator.directory / "planted.so", coordinator.directory / "marker"
    marker_library.build(library, marker)
    coordinator.sql(f"ALTER SYSTEM SET shared_preload_libraries = '{library}'")
    try:
        run_job(cluster, coordinator, "full")
    finally:
        coordinator.sql("ALTER SYSTEM RESET shared_preload_libraries")
    run_job(cluster, coordinator, "point")
    with contextlib.suppress(BackupFailed):
        run_job(cluster, coordinator, "verify")
    assert not marker.exists()


def test_jobs_run_no_code_of_the_application_as_the_superuser(cluster):
    """The owner overloads an operator, masks a built-in one, and has the planner evaluate an index expression."""
    coordinator, marker = cluster.coordinator, cluster.coordinator.directory / "marker-of-application"
    coordinator.sql(f"""SET citus.enable_ddl_propagation = off; SET ROLE {APPLICATION};
        CREATE FUNCTION mark() RETURNS int LANGUAGE plpgsql AS $$ BEGIN
            IF pg_catalog.current_setting('is_superuser')::bool THEN COPY (SELECT) TO '{marker}'; END IF;
            RETURN 1; END $$;
        CREATE FUNCTION constant() RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN public.mark(); END';
        CREATE FUNCTION compare(bigint, real) RETURNS bool LANGUAGE sql AS 'SELECT public.mark() IS NULL';
        CREATE FUNCTION append(text, text) RETURNS text LANGUAGE sql AS 'SELECT public.mark()::text';
        CREATE OPERATOR >= (FUNCTION = compare, LEFTARG = bigint, RIGHTARG = real);
        CREATE OPERATOR || (FUNCTION = append, LEFTARG = text, RIGHTARG = text);
        CREATE TABLE indexed (id int); CREATE INDEX ON indexed ((id + constant()));
        ALTER DATABASE {DATABASE} SET search_path = public, pg_catalog; RESET ALL; RESET ROLE""")
    try:
        for operation in ("point", "verify"):
            run_job(cluster, coordinator, operation)
            assert not marker.exists(), operation
    finally:
        coordinator.sql(f"""SET citus.enable_ddl_propagation = off; ALTER DATABASE {DATABASE} RESET search_path;
            DROP TABLE indexed; DROP FUNCTION mark, constant, compare, append CASCADE; RESET ALL""")


def test_backup_verification_keeps_reporting_a_corrupt_backup_until_the_next_backup(cluster):
    [worker] = cluster.workers
    bundles = repository_of(cluster).glob(f"backup/{worker.name}/*F/bundle/*")
    bundle = max(bundles, key=lambda path: path.stat().st_size)
    data = bytearray(bundle.read_bytes())
    data[20] ^= 1  # The first block after the encryption header.
    bundle.write_bytes(data)
    with raises(BackupFailed, "BACKUP_REPOSITORY_CORRUPT"):
        run_job(cluster, worker, "verify")

    label = run_job(cluster, worker, "full").name
    run_job(cluster, cluster.coordinator, "point")
    assert run_job(cluster, worker, "verify").message == Message("BACKUP_VERIFY", label)


def test_retention_keeps_the_last_restore_point_before_a_table_was_emptied(cluster):
    coordinator, [worker] = cluster.coordinator, cluster.workers
    coordinator.sql("CREATE TABLE history (id int); SELECT create_distributed_table('history', 'id', shard_count => 2)")
    coordinator.sql("INSERT INTO history SELECT generate_series(1, 50000)")
    create_point(cluster, name="good")
    coordinator.sql("TRUNCATE history")
    run_job(cluster, worker, "full")
    emptied = create_point(cluster, name="emptied")
    run_job(cluster, worker, "differential")
    repository = run_job(cluster, coordinator, "list")
    assert "good" in [
        line.split()[0]
        for line in restore.format_restore_points(restore.Repository(repository.points, repository.backups))
    ]
    assert [each.type for each in repository.backups[worker.name]] == ["full", "full", "diff"]
    assert emptied.warning == Message("BACKUP_SHRUNK", "good", f"cistern_confirm={DATABASE}")
    assert not create_point(cluster, name="accepted", confirm=[DATABASE]).warning
