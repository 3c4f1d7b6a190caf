"""Production's backup is restored into a cluster with other names, and a dropped table is recovered from that copy."""

import json
import os
import re
import shutil
import subprocess

import citus_packages
import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.citus import client, coverage
from ansible_collections.cistern.core.plugins.module_utils.citus.password.apply import set_password
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.node import find_restored_cluster_problems
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus import restore
from local_citus import APPLICATION, DATABASE, LOCAL_DDL, LocalCitus, create_node_template
from local_citus_backups import create_point, enable_archiving, repository_of, run_job
from local_postgres import run_as_os_user
from messages import Message, raises

pytestmark = pytest.mark.real_citus
ROLES = ["stage_app", "stage_app_b"]
COPY = "stage"
OUTSIDE = (
    "CREATE EXTENSION postgres_fdw",
    "CREATE SERVER billing FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '1')",
    *(
        f"CREATE USER MAPPING FOR {user} SERVER billing OPTIONS (password 'production')"
        for user in (APPLICATION, "PUBLIC")
    ),
    "CREATE FOREIGN DATA WRAPPER other",
    "CREATE SERVER store FOREIGN DATA WRAPPER other OPTIONS (secret 'production')",
    "CREATE SUBSCRIPTION feed CONNECTION 'host=127.0.0.1 port=1 password=production' PUBLICATION p"
    " WITH (connect = false)",
    "CREATE UNLOGGED TABLE sessions AS SELECT 1",
)
OUTSIDE_ACCESS = """SELECT umoptions::text FROM pg_user_mapping UNION ALL SELECT srvoptions::text FROM pg_foreign_server
    UNION ALL SELECT subconninfo || ' ' || coalesce(subslotname, '') FROM pg_subscription"""


def connect(node, database="postgres"):
    return client.connect(Connection(**node.module_params(database)))


def back_up(cluster, name):
    for node in cluster.nodes:
        run_job(cluster, node, "stanza")
        run_job(cluster, node, "differential")
    create_point(cluster, name=name)


def plan_latest(source, target):
    listing = run_job(source, source.coordinator, "list")
    nodes = [restore.Target(n.name, n.address, n.port, n is target.coordinator, n.name) for n in target.nodes]
    repository = restore.Repository(listing.points, listing.backups)
    return restore.plan_cluster_restore(restore.Request("latest", nodes), repository, {}, {}).nodes


def fetch(source, target, node, roles, replaces_source=False, **settings):
    directory = node.directory / "fetched"
    run_as_os_user("mkdir", "-p", "-m700", directory)
    request = records.dump(plan_latest(source, target)[node.name]) | {
        "directory": str(directory),
        "tablespaces": str(node.directory / "tablespaces"),
        "roles": roles,
        "replaces_source": replaces_source,
        "source": {"conf": (source.coordinator.directory / "pgbackrest.conf").read_text()},
    }
    (node.directory / "request.json").write_text(json.dumps(request))
    node.notes = [*map(str, run_job(target, node, "fetch", **settings).notes)]
    return directory


def restore_copy(source, target, **settings):
    fetched = {node: fetch(source, target, node, ROLES, **settings) for node in target.nodes}
    for node, directory in fetched.items():
        node.stop()
        shutil.copyfile(node.data_dir / "postgresql.conf", directory / "postgresql.conf")
        shutil.rmtree(node.data_dir)
        directory.rename(node.data_dir)
        # The nodes trust each other over TCP, so the tests check passwords on the Unix socket.
        rules = f"local all {node.user} trust\nlocal all all scram-sha-256\nhost all all 127.0.0.0/8 trust\n"
        (node.data_dir / "pg_hba.conf").write_text(rules)
    for node in target.nodes:
        node.start()


@pytest.fixture(scope="module")
def template():
    with create_node_template() as created:
        yield created


@pytest.fixture(scope="module")
def production(template):
    with LocalCitus(template) as cluster:
        cluster.start_worker()
        for node in cluster.nodes:
            enable_archiving(cluster, node)
            node.sql("ALTER SYSTEM SET archive_command = %s", [node.value("SHOW archive_command")])
            with connect(node) as session:
                set_password(session, [APPLICATION, f"{APPLICATION}_b"], f"{APPLICATION}_b", "production")
        cluster.run("citus_node")
        cluster.create_tables()
        cluster.run("citus_table")
        cluster.sql("CREATE USER analyst PASSWORD 'production'")
        cluster.sql("SELECT citus_add_secondary_node('127.0.0.1', 1, %s, %s)", cluster.workers[0].endpoint)
        for statement in OUTSIDE:
            cluster.sql(statement, options=f"{LOCAL_DDL} -c search_path=public")
        if cluster.sql("SELECT 1 FROM pg_available_extensions WHERE name = 'pg_cron'"):
            cluster.coordinator.configure(
                {"shared_preload_libraries": "citus, pg_cron", "cron.database_name": DATABASE}
            )
            cluster.coordinator.restart()
            cluster.sql("CREATE EXTENSION pg_cron; SELECT cron.schedule('0 0 30 2 *', 'SELECT')", options=LOCAL_DDL)
        back_up(cluster, "noon")
        yield cluster


@pytest.fixture(scope="module")
def staging(template, production):
    with LocalCitus(template) as cluster:
        cluster.start_worker()
        restore_copy(production, cluster, deployment=COPY, config="", ha=True)
        yield cluster


@pytest.mark.parametrize("role", ROLES)
def test_application_reads_writes_and_changes_the_schema_with_its_own_password(staging, role):
    for node in staging.nodes:
        with connect(node) as session:
            set_password(session, ROLES, role, "staging")
    login = {"database": COPY, "user": role, "password": "staging"}
    for statement in (
        "UPDATE messages SET body = body",
        "ALTER TABLE messages ADD extra int",
        "ALTER TABLE messages DROP extra",
        f"CREATE TABLE {role} (id serial); SELECT create_distributed_table('{role}', 'id', shard_count => 2)",
        f"INSERT INTO {role} DEFAULT VALUES",
    ):
        staging.sql(statement, **login)
    assert staging.sql("SELECT current_user, count(*) FROM messages", **login) == [(ROLES[0], 1000)]


def test_copy_has_no_login_archive_or_node_of_production(staging):
    with connect(staging.coordinator, COPY) as session:
        assert find_restored_cluster_problems(session) == []
    for node in staging.nodes:
        for role in (APPLICATION, f"{APPLICATION}_b", "analyst", *ROLES):
            with pytest.raises(psycopg2.OperationalError):
                node.connect(COPY, user=role, password="production")
        assert "pgbackrest --" not in (node.data_dir / "postgresql.auto.conf").read_text()
        known = node.sql("SELECT nodename, nodeport FROM pg_dist_node ORDER BY groupid", database=COPY)
        assert known == [each.endpoint for each in staging.nodes]


def test_copy_runs_no_job_and_has_no_login_to_other_servers_unless_it_replaces_production(
    template, production, staging
):
    node, emptied = staging.coordinator, Message("RESTORE_UNLOGGED_TABLES_EMPTY", "sessions")
    has_cron = production.value("SELECT to_regclass('cron.job') IS NOT NULL")
    changed = ["jobs 1"] * has_cron + ["billing", "store", "feed"]
    assert node.notes == [emptied, *(Message("RESTORE_COPY_DISCONNECTED", name) for name in changed)]
    assert not re.search("production|feed", str(node.sql(OUTSIDE_ACCESS, database=COPY)))
    assert not has_cron or node.sql("SELECT active FROM cron.job", database=COPY) == [(False,)]
    with LocalCitus(template) as successor:
        successor.start_worker()
        restore_copy(production, successor, replaces_source=True, config="")
        assert successor.coordinator.notes == [emptied]
        assert successor.sql(OUTSIDE_ACCESS) == production.sql(OUTSIDE_ACCESS)


def test_refuses_a_user_that_is_another_role_in_production(production, staging):
    with raises(BackupFailed, "RESTORE_ROLE_CONFLICT"):
        fetch(production, staging, staging.coordinator, ["analyst", "analyst_b"], config="")


def test_documented_commands_recover_a_dropped_table(production, staging, tmp_path):
    node, copy = production.coordinator, staging.coordinator
    constraints = "SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'messages'::regclass ORDER BY 1"
    before = node.read_messages(), production.colocation_ids(), node.sql(constraints)
    node.sql("DROP TABLE messages", user=APPLICATION)
    environment = {
        "PATH": f"{node.bin_dir}:{os.environ['PATH']}",
        "DATABASE_URL": f"postgresql://{APPLICATION}_b@{node.address}:{node.port}/{DATABASE}",
        "COPY_URL": f"postgresql://{ROLES[0]}@{copy.address}:{copy.port}/{COPY}",
    }
    page = (citus_packages.ROOT / "docs/recovery/citus-table.md").read_text(encoding="utf-8")
    for script in re.findall(r"```sh\n(.*?)```", page, re.DOTALL):
        done = subprocess.run(["sh", "-ec", script], cwd=tmp_path, env=environment, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
    assert (node.read_messages(), production.colocation_ids(), node.sql(constraints)) == before
    insert = "INSERT INTO messages (conversation_id, sender_id, body) VALUES (1, 1, '') RETURNING message_id"
    assert node.value(insert, user=APPLICATION) > 1000


def test_latest_is_the_copy_after_each_restore_into_a_cluster_with_backups(template):
    with LocalCitus(template) as production, create_node_template() as other, LocalCitus(other) as cluster:
        for each in (production, cluster):
            enable_archiving(each, each.coordinator)
            each.run("citus_node")
            back_up(each, "initial")
        paths = (str(cluster.coordinator.directory / name) for name in ("job.json", "facts.json"))
        spec = coverage.CoverageSpec(str(repository_of(cluster)), [node.name for node in cluster.nodes], *paths)
        for name, timeline in (("first", 2), ("second", 3)):
            restore_copy(production, cluster)
            for node in cluster.nodes:
                (node.directory / "request.json").write_text('{"upgrade": true}')
                run_job(cluster, node, "stanza")
            # The second copy has the system identifier of the first, so only the restore's last phase detects it.
            assert name == "second" or coverage.is_backup_due(spec, None)
            back_up(cluster, name)
            assert not coverage.is_backup_due(spec, None)
            assert {(plan.point, plan.timeline) for plan in plan_latest(cluster, cluster).values()} == {
                (name, timeline)
            }
        run_job(cluster, cluster.coordinator, "verify")
