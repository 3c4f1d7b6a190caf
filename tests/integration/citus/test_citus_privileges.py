"""citus_users and citus_extensions: the drift detection, the grants and the access that results."""

import citus_packages
import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import catalog, scram
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.drift import detect_catalog_drift
from ansible_collections.cistern.core.plugins.module_utils.host import records
from local_citus import APPLICATION, DATABASE
from messages import extract_codes

PASSWORD = 'a long pass\\word {für} "you"'
READER = {"name": "reader", "password": PASSWORD, "access": "read_only", "state": "present"}
WRITER = {**READER, "name": "writer", "access": "read_write"}
LOCAL = {"options": "-c citus.enable_ddl_propagation=off"}


def build_spec(node, users=(READER, WRITER), extension="pg_trgm"):
    declared = {"owner": APPLICATION, "users": list(users), "extensions": [{"name": extension, "package": ""}]}
    return records.load(catalog.CatalogSpec, {**node.module_params(DATABASE), **declared})


def inspect(node, users=(READER, WRITER), extension="pg_trgm"):
    return detect_catalog_drift(build_spec(node, users, extension))


def create_users(node):
    changes = inspect(node).changes
    for name in changes.access_roles:
        node.sql(f'CREATE ROLE "{name}"', **LOCAL)
    for user in (READER, WRITER):
        create = f'CREATE USER {user["name"]} PASSWORD %s IN ROLE "{catalog.ACCESS_ROLES[user["access"]]}"'
        node.sql(create, [scram.compute_scram_hash(PASSWORD)], **LOCAL)
    node.sql("CREATE EXTENSION pg_trgm", **LOCAL)


def grant(cluster):
    for node in cluster.nodes:
        node.sql(";".join(catalog.build_grant_statements(build_spec(node))), **LOCAL)
        assert not inspect(node).differs, node.name


def assert_access(nodes, tables):
    for node in nodes:
        for table in tables:
            count = f"SELECT count(*) FROM {table}"
            assert node.value(count, user="reader") == node.value(count), (node.name, table)
        node.sql("UPDATE messages SET body = body WHERE conversation_id = 1", user="writer")
        for user, statement in (
            ("reader", "DELETE FROM messages"),
            ("reader", "EXPLAIN DELETE FROM messages"),
            ("reader", "EXPLAIN DELETE FROM countries"),
            ("reader", "SELECT rolpassword FROM pg_authid"),
            ("writer", "SELECT rolpassword FROM pg_authid"),
            ("reader", "TRUNCATE messages"),
            ("writer", "DELETE FROM pg_dist_node"),
            ("writer", "SELECT run_command_on_workers('SELECT 1')"),
        ):
            with pytest.raises(psycopg2.errors.InsufficientPrivilege):
                node.sql(statement, user=user)


def test_database_users_can_access_existing_tables_and_tables_and_workers_added_later(cluster):
    is_real = citus_packages.get_source().is_real
    # Citus records a role that was created with propagation. A stale record would break the addition of a worker.
    cluster.sql("CREATE ROLE former LOGIN")
    for node in cluster.nodes:
        create_users(node)
        assert inspect(node).changes.grants
    grant(cluster)
    assert_access(cluster.nodes, ["messages", "countries"])
    cluster.sql("CREATE TEMPORARY TABLE mine (id int); DROP TABLE mine", user="reader")

    for statement in (
        'CREATE SCHEMA "Later"',
        'CREATE TABLE "Later".events (id bigserial PRIMARY KEY, body text)',
        """SELECT create_distributed_table('"Later".events', 'id', shard_count := 2)""",
        "CREATE VIEW recent AS SELECT * FROM messages",
    ):
        cluster.sql(statement, user=APPLICATION)
    tables = ["messages", '"Later".events', "recent"]
    # The stand-in copies neither views nor privileges to the workers.
    nodes = cluster.nodes if is_real else [cluster.coordinator]
    cluster.sql("""INSERT INTO "Later".events (body) VALUES ('new')""", user="writer")
    assert_access(nodes, tables)
    assert [node.name for node in nodes if inspect(node).differs] == []

    for node in cluster.nodes:
        assert inspect(node, [{**READER, "name": "former", "state": "absent"}]).changes.dropped == ["former"]
        node.sql("DROP ROLE former", **LOCAL)
    create_users(cluster.start_worker())
    cluster.run("citus_node", rebalance=True)
    assert_access([cluster.coordinator], tables)
    grant(cluster)
    assert_access(cluster.nodes, tables if is_real else ["messages"])

    node = cluster.coordinator
    for change in ({"password": "another long password"}, {"access": "read_write"}):
        assert inspect(node, [{**READER, **change}, WRITER]).changes.users == ["reader"]
    report = inspect(node, [READER])
    assert report.changes.revoked == ["writer"] and extract_codes(report.notes) == ["CITUS_USER_UNDECLARED"]
    assert extract_codes(inspect(node, []).notes) == ["CITUS_USER_UNDECLARED"] * 2
    assert node.value(catalog.CREATED_USERS) == ["reader", "writer"]
    assert extract_codes(inspect(node, extension="nowhere").errors) == ["CITUS_EXTENSION_UNAVAILABLE"]
    node.sql('ALTER ROLE writer CREATEDB; REVOKE SELECT ON messages FROM "cistern-read-only"', **LOCAL)
    changes = inspect(node).changes
    assert changes.users == ["writer"] and changes.grants


def test_worker_can_join_after_all_database_users_were_removed_from_the_inventory(cluster):
    """The new worker lacks the roles that still have privileges on the other nodes."""
    for node in cluster.nodes:
        create_users(node)
    grant(cluster)
    new = cluster.start_worker()
    cluster.run("citus_node", rebalance=True)
    assert new in cluster.shard_counts()
