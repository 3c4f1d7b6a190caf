"""A restore from another cluster's repository."""

from dataclasses import replace

import citus_specs
import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import coverage
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.apply import observe_restore
from fake_citus_node import Node
from messages import extract_codes

SOURCE = {"repository": {"path": "/srv/production"}, "password": "repository password"}
PLAY = {
    "citus_password": "application password",
    "citus_ca_dir": "/nonexistent",
    "citus_database": "chat",
    "cistern_target": "chat",
    "citus_restore_backup": SOURCE,
}


def derive(part, **play):
    results = {"db1": {"__citus_check": citus_specs.dump_check([citus_specs.build_member("db1", True)])}}
    variables = local_role.resolve_host_variables(
        "citus", "db1", {"db1": {}}, {"citus": ["db1"]}, results, **PLAY | play
    )
    return citus_specs.derive(part, variables)


@pytest.fixture
def node(tmp_path, monkeypatch):
    created = Node(tmp_path)
    created.act(monkeypatch)
    return created


@pytest.mark.parametrize(
    ("play", "codes"),
    [
        ({}, []),
        ({"citus_restore_backup": {}}, ["BACKUP_NOT_CONFIGURED"]),
        ({"citus_restore_backup": {}, "citus_restore_to": "previous"}, []),
        ({"citus_backup": SOURCE}, ["RESTORE_SOURCE_IS_OWN_REPOSITORY"]),
        ({"citus_restore_backup": SOURCE | {"repository": {"path": "/home/copy"}}}, ["BACKUP_PATH_OUTSIDE_SANDBOX"]),
    ],
)
def test_validates_the_source_before_contacting_hosts(play, codes):
    assert extract_codes(derive("restore_errors", **play)) == codes


def test_restore_service_cannot_write_to_the_source_and_is_not_a_backup_service():
    files = derive("restore_units")["files"]
    [unit] = [file["vars"] for file in files if file["path"].endswith(".service")]
    assert (unit["repository_dir"], unit["spool_dir"], unit["job"]["config"]) == ("", "", "")
    assert not any(file["path"].startswith("/etc") for file in files)


@pytest.mark.parametrize("is_backed_up", [True, False])
def test_copy_is_due_for_a_backup_only_in_a_cluster_with_backups(node, is_backed_up):
    node.spec = replace(node.spec, source={"conf": "x"}, node=replace(node.spec.node, is_backed_up=is_backed_up))
    node.go()
    assert node.serves() and dict(node.requests)["fetch"].roles == node.spec.node.roles
    assert (node.state / coverage.BACKUP_DUE).exists() == ("stanza" in dict(node.requests)) == is_backed_up


def test_reports_a_source_directory_that_is_not_mounted(node, tmp_path):
    spec = replace(node.spec, node=replace(node.spec.node, source_dir=str(tmp_path)))
    assert observe_restore(spec, node).repository_error.code == "RESTORE_SOURCE_UNREADABLE"
