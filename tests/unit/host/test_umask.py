"""Files and directories get the intended permissions regardless of the session's umask."""

import importlib
import os
import pathlib
import stat

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import files, fs
from ansible_collections.cistern.core.plugins.modules import cache_warm

# A file without AnsibleModule only documents an action.
MODULES = sorted(
    path.stem
    for path in (pathlib.Path(__file__).parents[3] / "plugins" / "modules").glob("*.py")
    if "AnsibleModule(" in path.read_text(encoding="utf-8")
)


@pytest.fixture
def strict_umask():
    before = os.umask(0o077)
    yield
    os.umask(before)


class ModuleStarted(Exception):
    """Raised when the module starts to parse its options."""


@pytest.mark.parametrize("name", MODULES)
def test_module_sets_umask_022_at_start(strict_umask, monkeypatch, name):
    module = importlib.import_module(f"ansible_collections.cistern.core.plugins.modules.{name}")

    def begin(*_arguments, **_options):
        raise ModuleStarted

    monkeypatch.setattr(module, "AnsibleModule", begin)
    with pytest.raises(ModuleStarted):
        module.main()
    assert os.umask(0o022) == 0o022


@pytest.mark.parametrize("content", ["text\n", None])
def test_writing_a_file_creates_traversable_parent_directories(strict_umask, tmp_path, content):
    user, group = pathlib.Path(tmp_path).owner(), pathlib.Path(tmp_path).group()
    path = tmp_path / "srv" / "data" / "cache"
    files.write_managed_file({"path": str(path), "content": content, "owner": user, "group": group, "mode": "0750"})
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
    cache_warm.create_state_directory(str(directory))
    modes = [stat.S_IMODE(each.stat().st_mode) for each in (directory, directory.parent, directory.parent.parent)]
    assert modes == [0o700, 0o700, 0o755]
