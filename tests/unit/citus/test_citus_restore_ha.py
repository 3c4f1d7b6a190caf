"""Restoring the members of a cluster with high availability."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus import fetch
from ansible_collections.cistern.core.plugins.module_utils.backup.pgbackrest import parse_stanza
from ansible_collections.cistern.core.plugins.module_utils.citus.data_directory import is_mount_point
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.plan import plan_operation
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.spec import OperationSpec
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.steps import SetDataAside, StartStandby
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni.api import RegisteredMember
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import journal
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import FetchRequest
from ansible_collections.cistern.core.plugins.module_utils.host import fs, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from citus_servers import build_spec
from fake_backup_job import Job
from fake_citus_node import Node
from messages import raises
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


def test_standby_that_lost_its_data_directory_gets_an_empty_one_before_patroni_starts(tmp_path, monkeypatch):
    monkeypatch.setattr(fs, "get_owner", lambda _user: (-1, -1))
    data, modes = tmp_path / "data", []
    node = types.SimpleNamespace(data_dir=str(data))
    StartStandby().apply(types.SimpleNamespace(node=node, start=lambda: modes.append(data.stat().st_mode & 0o777)))
    assert modes == [0o700]


def test_recovery_does_not_reuse_timeline_numbers_that_are_already_in_the_wal_archive(tmp_path):
    job, wal = Job(tmp_path, Repository("db1"), ha=True), tmp_path / "pg_wal"
    archives = [
        {"database": {"id": number}, "id": f"15-{number}", "max": newest}
        for number, newest in ((1, None), (2, "0000000A0000000000000007"))
    ]
    job.pgbackrest.info = lambda: {"db1": parse_stanza({"archive": archives})}
    wal.mkdir()
    with fetch._reserve_archived_timelines(job, FetchRequest(str(tmp_path), "", "", timeline=8)):
        assert sorted(path.name for path in wal.iterdir()) == ["00000009.history", "0000000A.history"]
    assert list(wal.iterdir()) == []


def test_check_refuses_running_members_that_the_inventory_omits():
    patroni = types.SimpleNamespace(hosts=["c1"], scope="chat", unit="patroni", settings=types.SimpleNamespace(ttl=20))
    spec, state = OperationSpec(build_spec(), "check"), types.SimpleNamespace(registered=[RegisteredMember("c1")])
    assert plan_operation(spec, patroni, state) == []
    state.registered.append(RegisteredMember("w9"))
    with raises(Refused, "CITUS_PATRONI_SCOPE_IN_USE"):
        plan_operation(spec, patroni, state)


def test_refuses_a_journal_of_another_version(tmp_path):
    journal.write_journal(str(tmp_path), journal.Journal(version=journal.VERSION + 1))
    with raises(Refused, "RESTORE_JOURNAL_INVALID"):
        journal.read_journal(str(tmp_path))


def test_detects_mount_points(tmp_path):
    assert is_mount_point("/proc/") and not is_mount_point(str(tmp_path))
