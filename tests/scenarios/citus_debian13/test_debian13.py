"""The services of a highly available cluster in containers that lack CAP_SYS_ADMIN, with a locale and pg_cron."""

import citus_cron
import nodes
import pytest

CAP_SYS_ADMIN = 1 << 21


@pytest.fixture(scope="module")
def cluster(inventory):
    return nodes.read_nodes(inventory)


def test_postgresql_has_its_system_call_filter_in_an_unprivileged_container(cluster):
    for node in cluster.values():
        assert not int(node.run("awk '/^CapEff/ {print $2}' /proc/1/status"), 16) & CAP_SYS_ADMIN
        status = node.value("SELECT pg_read_file('/proc/self/status')", "postgres").splitlines()
        assert {"Seccomp:\t2", "NoNewPrivs:\t1", "CapBnd:\t0000000000000000"} <= set(status)


def test_backup_and_its_verification_succeed(playbook, cluster):
    playbook.run({"cistern_target": "chat"}, name="citus_backup")
    nodes.get_coordinator(cluster).run("systemctl start cistern-citus-backup-citus@verify.service")


def test_locale_pgbouncer_and_cron_jobs_work_on_the_promoted_standby(playbook, cluster):
    former = nodes.get_coordinator(cluster)
    playbook.run({"cistern_target": former.name}, name="citus_switchover")
    primary = nodes.get_coordinator(cluster)
    assert primary is not former
    job = "CREATE TABLE IF NOT EXISTS first_name AS SELECT min(name) FROM unnest(ARRAY['Zoe', 'adam']) name"
    assert citus_cron.run_job(primary, job)[0] == "succeeded"
    with primary.connect(port=primary.vars["citus_pgbouncer_port"]) as connection:
        assert connection.execute("TABLE first_name").fetchall() == [("adam",)]
        connection.execute("DROP TABLE first_name")


def test_one_run_adds_an_extension_that_patroni_must_preload(playbook, cluster):
    declared = nodes.get_coordinator(cluster).vars
    pgaudit = {"name": "pgaudit", "package": "postgresql-{postgresql}-pgaudit"}
    libraries = [*declared["citus_config"]["shared_preload_libraries"], "pgaudit"]
    playbook.run(
        {
            "citus_extensions": [*declared["citus_extensions"], pgaudit],
            "citus_config": {**declared["citus_config"], "shared_preload_libraries": libraries},
        }
    )
    for node in cluster.values():
        assert node.rows("SELECT name FROM pg_settings WHERE name = 'pgaudit.log'")
    nodes.get_coordinator(cluster).execute("DROP EXTENSION pgaudit")
    playbook.run()
