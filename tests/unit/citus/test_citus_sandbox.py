"""The paths of PostgreSQL's sandbox. tests/scenarios/citus/test_sandbox.py tests its effects."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import sandbox

MOUNTS = r"""
1 0 8:1 / / ro,relatime - ext4 /dev/sda1 rw
2 1 8:1 /srv/a\040b /srv/a\040b rw,relatime - ext4 /dev/sda1 rw
3 1 8:2 / /mnt rw - ext4 /dev/sda2 rw
4 3 8:2 / /mnt ro - ext4 /dev/sda2 rw
"""


def test_writable_paths_have_no_links_and_are_not_nested(tmp_path):
    for name in ("volume/data", "cluster"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "cluster/data").symlink_to(tmp_path / "volume/data")
    others = [f"{tmp_path}/{name}" for name in ("cluster/log", "cluster-backup/")]
    expected = [f"{tmp_path}/{name}" for name in ("cluster", "cluster-backup", "volume/data")]
    assert sandbox.resolve_writable_paths(f"{tmp_path}/cluster/data/", others) == expected


@pytest.mark.parametrize("data_dir", ["/cistern-data", "/home/cistern-data"])
def test_data_directory_does_not_open_the_root_or_all_home_directories(data_dir):
    assert sandbox.resolve_writable_paths(data_dir, []) == [data_dir]


def test_finds_tablespaces_and_wal_outside_the_sandbox(tmp_path):
    data = tmp_path / "cluster/data"
    (data / "pg_tblspc").mkdir(parents=True)
    (data / "pg_tblspc/1").symlink_to(tmp_path / "cluster/inside")
    (data / "pg_tblspc/2").symlink_to("../../../cluster-outside")
    (data / "pg_wal").symlink_to(tmp_path / "wal")
    outside = [f"{tmp_path}/cluster-outside", f"{tmp_path}/wal"]
    assert sandbox.find_data_outside(str(data), [f"{tmp_path}/cluster"]) == outside
    assert sandbox.find_data_outside(str(data), [f"{tmp_path}/cluster", *outside]) == []


@pytest.mark.parametrize(("path", "expected"), [("/srv/a b/c", False), ("/srv/a bc", True), ("/mnt/x", True)])
def test_innermost_and_latest_mount_decides_whether_a_path_is_read_only(path, expected):
    assert sandbox.is_read_only(path, MOUNTS) is expected
