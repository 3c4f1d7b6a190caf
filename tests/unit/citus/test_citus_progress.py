"""The measures of progress for a base backup, crash recovery and a lagging standby."""

from unittest import mock

from ansible_collections.cistern.core.plugins.module_utils.citus import data_directory
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni import api
from ansible_collections.cistern.core.plugins.module_utils.citus.server import patroni


def test_measures_the_copied_tables_without_wal_and_the_known_lags(tmp_path, monkeypatch):
    monkeypatch.setattr(patroni, "SUPERUSER", None)
    for name in ("base/1/100", "pg_tblspc/5/PG_17/1/101", "pg_wal/01"):
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text("1234")
    members = [{"name": name, "role": "replica", "lag": lag} for name, lag in (("a", "unknown"), ("b", 9))]
    service = mock.Mock(read_group=lambda: api.parse_group({"members": members}, False))
    service.node.data_dir = str(tmp_path)
    service.api.send_request.return_value = '{"state": "creating replica"}'
    assert {name: work.done for name, work in patroni.Patroni._read_work(service).items()} == {"": 8, "b": -9}


def test_replay_is_progress_only_until_the_server_has_started(monkeypatch):
    files = {
        "/data/postmaster.pid": "7" + "\n" * 7 + "starting",
        "/proc/7/comm": "postgres",
        "/proc/7/task/7/children": "8 ",
        "/proc/8/cmdline": "postgres: 17/citus: startup recovering 00000001000000000000000A\0",
    }
    monkeypatch.setattr(data_directory.fs, "read_text_or_empty", files.get)
    assert data_directory.read_recovery_work("/data").done == (1 << 64) + 10
    files["/data/postmaster.pid"] = "7" + "\n" * 7 + "ready"
    assert data_directory.read_recovery_work("/data") is None
