"""Restoring the members of a cluster with high availability."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import fetch
from ansible_collections.cistern.core.plugins.module_utils.backup.pgbackrest import parse_stanza
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.steps import SetDataAside
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import FetchRequest
from ansible_collections.cistern.core.plugins.module_utils.host import fs, systemd
from citus_servers import build_spec
from fake_backup_job import Job
from fake_citus_node import Node
from pgbackrest_fakes import Repository


@pytest.mark.parametrize(("is_resumed", "fetches"), [(False, 2), (True, 1)])
def test_backup_is_downloaded_again_unless_an_interrupted_restore_is_being_resumed(
    tmp_path, monkeypatch, is_resumed, fetches
):
    node = Node(tmp_path)
    node.act(monkeypatch)
    node.go("fetch", has_ha=True)
    node.go("fetch", has_ha=True, is_resumed=is_resumed)
    assert len(node.requests) == fetches


def test_restore_renames_the_data_directory_of_a_standby_instead_of_deleting_it(tmp_path, monkeypatch):
    node = Node(tmp_path)
    monkeypatch.setattr(systemd, "run_systemctl", lambda *_words: None)
    monkeypatch.setattr(fs, "get_owner", lambda _user: (-1, -1))
    SetDataAside(node.spec.node.data_dir).apply(types.SimpleNamespace(node=build_spec()))
    assert node.has() == ("", ["now"]) and node.data.is_dir()


def test_recovery_does_not_reuse_timeline_numbers_that_are_already_in_the_wal_archive(tmp_path):
    job, wal = Job(tmp_path, Repository("db1"), ha=True), tmp_path / "pg_wal"
    job.pgbackrest.info = lambda: {
        "db1": parse_stanza({"archive": [{"max": None}, {"max": "0000000A0000000000000007"}]})
    }
    wal.mkdir()
    with fetch._reserve_archived_timelines(job, FetchRequest(str(tmp_path), "", "", timeline=8)):
        assert sorted(path.name for path in wal.iterdir()) == ["00000009.history", "0000000A.history"]
    assert list(wal.iterdir()) == []
