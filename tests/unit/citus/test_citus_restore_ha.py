"""Backup settings and restore plans of a cluster with high availability."""

import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import fetch
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus import SPECS
from fake_backup_job import Job
from fake_citus_node import Node
from messages import extract_codes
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
    monkeypatch.setattr(apply.systemd, "run_systemctl", lambda *_words: None)
    monkeypatch.setattr(apply.fs, "get_owner", lambda _user: (-1, -1))
    apply.set_standby_data_aside(node.params["node"])
    assert node.has() == ("", ["now"]) and node.data.is_dir()


def test_recovery_does_not_reuse_timeline_numbers_that_are_already_in_the_wal_archive(tmp_path):
    job, wal = Job(tmp_path, Repository("db1"), ha=True), tmp_path / "pg_wal"
    job.pgbackrest.info = lambda: {"db1": {"archive": [{"max": None}, {"max": "0000000A0000000000000007"}]}}
    wal.mkdir()
    with fetch._reserve_archived_timelines(job, {"folder": str(tmp_path), "timeline": 8}):
        assert sorted(path.name for path in wal.iterdir()) == ["00000009.history", "0000000A.history"]
    assert list(wal.iterdir()) == []
