"""The task of a minor upgrade that updates the extensions, through ansible-playbook."""

import sys

import plays
import pytest
import yaml
from ansible_collections.cistern.core.plugins.module_utils.citus import access, update_paths
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from instances import ROOT
from local_citus import APPLICATION, DATABASE, LOCAL_DDL, MEMBERSHIPS, LocalCitus, create_node_template

pytestmark = pytest.mark.real_citus

STATE = f"""SELECT installed_version = default_version, rolcreaterole FROM pg_available_extensions, pg_roles
WHERE name = 'citus' AND rolname = '{APPLICATION}'"""


@pytest.fixture
def node():
    """A node with the previous extension, a prepared transaction, and an owner with an undeclared privilege."""
    with create_node_template() as template, LocalCitus(template) as cluster:
        node = cluster.coordinator
        previous = node.value(
            "SELECT source FROM pg_extension_update_paths('citus'), pg_extension"
            " WHERE extname = 'citus' AND path = source || '--' || extversion ORDER BY source LIMIT 1"
        )
        node.sql(f"ALTER ROLE {APPLICATION} CREATEROLE; DROP EXTENSION citus", options=LOCAL_DDL)
        unchecked = "-c citus.enable_version_checks=off"
        node.sql(f"CREATE EXTENSION citus VERSION '{previous}'", options=unchecked)
        node.sql(
            "INSERT INTO pg_dist_node (groupid, nodename, nodeport) VALUES (0, %s, %s)",
            node.endpoint,
            options=unchecked,
        )
        node.sql("BEGIN; SELECT FROM pg_dist_partition; PREPARE TRANSACTION 'citus_0_1_1_1'", options=unchecked)
        yield node


def update_extensions(node, directory, repair, endings=("ROLLBACK", "COMMIT")):
    """Run the tasks with `repair` in place of the model's statement. Return the output."""
    tasks = yaml.safe_load((ROOT / "roles/citus/tasks/operations/upgrade_minor.yml").read_text())
    [update] = yaml.safe_load((ROOT / "roles/citus/tasks/operations/upgrade_extensions.yml").read_text())
    task = update["block"][-1]
    [finish] = [each for block in tasks for each in block.get("block", []) if each["name"].startswith("Finish")]
    arguments = task["community.postgresql.postgresql_query"]
    arguments["query"] = ["{{ repair }}" if "citus.access_repair" in each else each for each in arguments["query"]]
    (directory / "repair.sql").write_text(repair)
    variables = {
        "ansible_become": False,
        "ansible_python_interpreter": sys.executable,
        "citus_database": DATABASE,
        "citus_port": node.port,
        "repair": f"{{{{ lookup('file', '{directory}/repair.sql') }}}}",
        "__citus_node": {"socket_dir": str(node.socket_dir), "is_primary": True},
        "__citus_local_session": {"PGOPTIONS": LOCAL_DDL},
        "__citus_packages": {"extensions": ["citus"], "is_extension_outdated": True},
        "__citus_failures": "{{ [__citus_failure | default('')] | select | list }}",
    }
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "vars": variables}
    play["tasks"] = [{**update, "vars": {"__citus_ending": each}} for each in endings]
    play["tasks"].append({**finish, "when": f"__citus_failures == [] and {'COMMIT' in endings}"})
    (directory / "play.yml").write_text(yaml.dump([play]))
    return plays.Play([f"{directory}/play.yml", "-i", "localhost,"]).communicate(300)[0]


def test_update_of_the_extension_commits_only_with_the_repair_of_access(node, tmp_path):
    output = update_extensions(node, tmp_path, "SELECT 1 / 0")
    assert "division by zero" in output and node.sql(STATE) == [(False, True)], output
    repair = access.build_repair(access.build_query(MEMBERSHIPS, 30000))
    output = update_extensions(node, tmp_path, repair, ["ROLLBACK"])
    assert "changed=0" in output and "rescued=0" in output and node.sql(STATE) == [(False, True)], output
    for changed in (1, 0):
        output = update_extensions(node, tmp_path, repair)
        assert f"changed={changed}" in output and node.sql(STATE) == [(True, False)], output
    assert node.sql("SELECT gid FROM pg_prepared_xacts") == []
    assert "failed=0" in output and "Finish the upgrade" in output, output
    assert node.sql(access.build_query(MEMBERSHIPS, 30000), options=LOCAL_DDL) == []


def test_files_predict_the_update_paths_that_postgresql_finds(node):
    directory = node.bin_dir.parents[3] / f"share/postgresql/{node.major}/extension"
    files = {path.name: path.read_text() if path.suffix == ".control" else "" for path in directory.iterdir()}
    query = """SELECT name, source, path IS NULL FROM pg_available_extensions, pg_extension_update_paths(name)
        WHERE target = default_version"""
    for name, source, is_missing in node.sql(query):
        assert any(update_paths.find_gaps({(name, source)}, files)) == is_missing, (name, source)
    node.sql("CREATE EXTENSION pg_trgm VERSION '1.4'", database="postgres")
    assert ("pg_trgm", "1.4") in update_paths.list_extensions(Connection(DATABASE, node.port, str(node.socket_dir)))
