"""The progress that a run prints while PostgreSQL copies or recovers its data."""

from ansible_collections.cistern.core.plugins.module_utils.citus import data_directory
from ansible_collections.cistern.core.plugins.module_utils.host.formatting import format_size
from ansible_collections.cistern.core.plugins.module_utils.host.progress import Work


def test_reports_the_copied_size_until_the_copy_is_complete(tmp_path):
    assert data_directory.describe_work(str(tmp_path)) == ""
    (tmp_path / "base/1").mkdir(parents=True)
    (tmp_path / "base/1/2").write_bytes(bytes(8192))
    assert format_size(8192) in data_directory.describe_work(str(tmp_path))
    (tmp_path / "global").mkdir()
    (tmp_path / "global/pg_control").touch()
    assert data_directory.describe_work(str(tmp_path)) == ""


def test_reports_the_wal_segment_by_its_name(monkeypatch):
    segment = "0000000100000002000000AB"
    monkeypatch.setattr(data_directory, "read_recovery_work", lambda _path: Work("replaying", done=int(segment, 16)))
    assert segment in data_directory.describe_work("/data")
