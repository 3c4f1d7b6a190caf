"""Files and directories get the intended permissions regardless of the session's umask."""

import os
import pathlib
import stat

import pytest
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import worker
from ansible_collections.cistern.core.plugins.module_utils.host import files, fs


@pytest.fixture
def strict_umask():
    before = os.umask(0o077)
    yield
    os.umask(before)


@pytest.mark.parametrize("content", ["text\n", None])
def test_writing_a_file_creates_traversable_parent_directories(strict_umask, tmp_path, content):
    user, group = pathlib.Path(tmp_path).owner(), pathlib.Path(tmp_path).group()
    path = tmp_path / "srv" / "data" / "cache"
    files.write_managed_file(files.File(str(path), user, group, "0750", content))
    for directory in (tmp_path / "srv", tmp_path / "srv" / "data"):
        assert stat.S_IMODE(directory.stat().st_mode) == 0o755
    assert stat.S_IMODE(path.stat().st_mode) == 0o750


def test_existing_parent_directory_keeps_its_mode(strict_umask, tmp_path):
    existing = tmp_path / "there"
    existing.mkdir(mode=0o700)
    fs.makedirs(str(existing / "new"))
    assert stat.S_IMODE(existing.stat().st_mode) == 0o700


def test_cache_warming_state_directory_is_private(tmp_path):
    """The module can create it before the systemd units do, and must use the same mode."""
    directory = tmp_path / "cistern" / "cache-warm" / "cache"
    worker.create_state_directory(str(directory))
    modes = [stat.S_IMODE(each.stat().st_mode) for each in (directory, directory.parent, directory.parent.parent)]
    assert modes == [0o700, 0o700, 0o755]
