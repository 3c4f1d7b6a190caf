"""Packaged extensions that need preloading, added to a running cluster. The tests run in order."""

import citus_cron
import hostile_application
import psycopg
import pytest
import states
from messages import Message
from waiting import wait_for

PACKAGES = {"pg_cron": "cron", "pgaudit": "pgaudit", "pg_partman": "partman"}
LIBRARIES = ["citus", "pg_cron", "pgaudit", "pg_partman_bgw", "pg_stat_statements"]


def declare(libraries=LIBRARIES, packages=PACKAGES):
    extensions = [{"name": name, "package": f"postgresql-{{postgresql}}-{each}"} for name, each in packages.items()]
    return {
        "citus_extensions": [*extensions, {"name": "pg_stat_statements"}],
        "citus_config": {"shared_preload_libraries": libraries, "pg_partman_bgw.interval": 2, "pgaudit.log": "ddl"},
    }


@pytest.fixture(scope="module", autouse=True)
def remove_extensions(playbook, cluster, coordinator):
    yield
    coordinator.execute("DROP TABLE IF EXISTS ticks, readings, template_public_readings")
    for node in cluster.values():
        names = ", ".join([*PACKAGES, "pg_stat_statements"])
        node.execute(f"SET citus.enable_ddl_propagation = off; DROP EXTENSION IF EXISTS {names}")
    playbook.run()


def test_extension_is_refused_until_the_overloads_have_left_its_schema(playbook, cluster):
    run = playbook.run({"citus_extensions": [{"name": "pg_buffercache"}]}, fails=True)
    assert Message("CITUS_EXTENSION_UNSAFE", "pg_total_relation_size") in run.messages
    hostile_application.move_overloads(cluster.values())


def test_one_run_installs_preloads_and_creates_the_extensions(playbook, cluster, coordinator):
    before = states.start_times(cluster.values())
    assert not any(node.host.package("postgresql-15-cron").is_installed for node in cluster.values())
    run = states.check_and_run(playbook, declare())
    assert Message("UNIT_RESTART", "pg_cron") in run.steps(coordinator.name)
    states.assert_restarted_in_order([cluster["worker1"], coordinator], before)
    for node in cluster.values():
        assert {row["extname"] for row in node.rows("SELECT extname FROM pg_extension")} >= {*PACKAGES}
    states.assert_unchanged(playbook, declare())


def test_job_of_the_application_writes_to_a_distributed_table_without_gaining_privileges(coordinator):
    with coordinator.connect() as connection:
        connection.execute("CREATE TABLE ticks (id int, writer text)")
        connection.execute("SELECT create_distributed_table('ticks', 'id', shard_count := 2)")
        insert = "INSERT INTO ticks SELECT n, current_user FROM generate_series(1, 20) n"
        assert citus_cron.run_job(coordinator, insert) == ("succeeded", "INSERT 0 20")
        assert connection.execute("SELECT DISTINCT writer FROM ticks").fetchall() == [("chat_app",)]
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute("UPDATE cron.job SET username = 'postgres'")
    user = coordinator.vars["citus_users"][0]
    with (
        coordinator.connect(user=user["name"], password=user["password"]) as connection,
        pytest.raises(psycopg.errors.InsufficientPrivilege),
    ):
        connection.execute("SELECT cron.schedule('* * * * *', 'SELECT 1')")


def test_statistics_audit_log_and_partition_maintenance_work(coordinator):
    partitions = "SELECT count(*) AS n FROM pg_inherits WHERE inhparent = 'readings'::regclass"
    with coordinator.connect() as connection:
        connection.execute("CREATE TABLE readings (at timestamptz NOT NULL) PARTITION BY RANGE (at)")
        connection.execute("SELECT create_parent('public.readings', 'at', 'native', 'daily')")
        before = coordinator.value(partitions)
        connection.execute("UPDATE part_config SET premake = premake + 2, infinite_time_partitions = true")
        connection.execute("INSERT INTO readings VALUES (now())")
    wait_for(states.throttled(lambda: coordinator.value(partitions) > before), states.TIMEOUT_SECONDS)
    assert coordinator.rows("SELECT calls FROM pg_stat_statements WHERE query LIKE 'INSERT INTO readings %'")
    assert any("AUDIT" in line and "readings" in line for line in coordinator.read_log(2000).splitlines())


def test_mistyped_library_or_package_changes_no_configuration(playbook, cluster):
    """A missing package postpones the test of the libraries, but not beyond the first change of a setting."""

    def read_configuration():
        command = "find /etc/postgresql -type f -exec md5sum {} + | sort"
        return [(node.started(), node.run(command)) for node in cluster.values()]

    before, mistyped = read_configuration(), [*LIBRARIES, "pg_qualstat"]
    playbook.run(declare(mistyped, {**PACKAGES, "pg_qualstat": "no-such-package"}), fails=True)
    assert read_configuration() == before
    run = playbook.run(declare(mistyped, {**PACKAGES, "hll": "hll"}), fails=True)
    assert Message("CITUS_CONFIG_REJECTED", "pg_qualstat") in run.messages
    assert read_configuration() == before
