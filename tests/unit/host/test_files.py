"""Comparing files on a host, and replacing them atomically."""

import grp
import os
import pwd
import stat
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import files, fs


@pytest.fixture
def want(tmp_path):
    owner, group = pwd.getpwuid(os.getuid()).pw_name, grp.getgrgid(os.getgid()).gr_name
    return files.File(str(tmp_path / "directory" / "file"), owner, group, "0640", "text ✓\n")


def observe_file(want):
    return files.read_file_state(want.path)


@pytest.mark.parametrize(
    ("change", "differs"),
    [
        ({}, False),
        ({"content": "another text"}, True),
        ({"content": ""}, True),
        ({"mode": "0600"}, True),
        ({"owner": "nobody"}, True),
        ({"group": "nogroup"}, True),
        # The content is unknown, so only existence and permissions are compared.
        ({"content": None}, False),
        ({"content": None, "mode": "0644"}, True),
        ({"absent": True}, True),
    ],
)
def test_comparing_files_by_checksum_gives_the_same_result_as_by_content(want, change, differs):
    missing = replace(want, **change)
    assert files.differs_from_fingerprint(missing, None) == (not change.get("absent", False))
    files.write_managed_file(want)
    have = files.compute_fingerprint(observe_file(want))
    assert "✓" not in str(have)
    assert files.differs_from_fingerprint(replace(want, **change), have) == differs
    assert bool(files.list_differences(replace(want, **change), observe_file(want))) == differs


def test_written_file_matches_its_desired_state(want):
    assert files.list_differences(want, observe_file(want)) == ["missing"]
    files.write_managed_file(want)
    assert files.list_differences(want, observe_file(want)) == []


@pytest.mark.parametrize(
    "change, attributes",
    [({"content": "other"}, ["content"]), ({"mode": "0600"}, ["mode"]), ({"owner": "nobody"}, ["owner"])],
)
def test_file_comparison_names_the_differing_attribute(want, change, attributes):
    files.write_managed_file(want)
    assert files.list_differences(replace(want, **change), observe_file(want)) == attributes


def test_managed_path_without_content_is_created_as_a_directory(want):
    directory = replace(want, content=None, mode="0750")
    files.write_managed_file(directory)
    assert os.path.isdir(directory.path) and files.list_differences(directory, observe_file(directory)) == []


def test_failed_write_keeps_the_old_file_and_leaves_no_temporary_file(want, monkeypatch):
    files.write_managed_file(want)
    monkeypatch.setattr(os, "rename", lambda *_names, **_directories: (_ for _ in ()).throw(OSError("disk")))
    with pytest.raises(OSError, match="disk"):
        files.write_managed_file(replace(want, content="new"))
    assert observe_file(want).text == "text ✓\n"
    assert os.listdir(os.path.dirname(want.path)) == ["file"]


def test_file_diff_masks_secrets(want):
    files.write_managed_file(want)
    shown = files.build_file_diff(
        replace(want, content="secret"), observe_file(want), show=lambda text: text.replace("secret", "(hidden)")
    )
    assert shown.after == "(hidden)" and shown.before == "text ✓\n"


def test_created_parent_directories_are_traversable_under_any_umask(tmp_path):
    before = os.umask(0o077)
    try:
        fs.makedirs(str(tmp_path / "a" / "b" / "c"))
        fs.makedirs(str(tmp_path / "a" / "b" / "c"))
    finally:
        os.umask(before)
    for name in ("a", "a/b", "a/b/c"):
        assert stat.S_IMODE((tmp_path / name).stat().st_mode) == 0o755


def test_reports_directory_that_a_user_cannot_traverse(tmp_path):
    os.chmod(tmp_path, 0o755)
    closed = tmp_path / "closed"
    closed.mkdir(mode=0o700)
    account = pwd.getpwuid(os.geteuid()).pw_name
    assert files.explain_inaccessible_parent(str(closed / "x" / "y"), account) == ""
    message = files.explain_inaccessible_parent(str(closed / "x" / "y"), "nobody")
    # The reported directory can be a parent of tmp_path.
    assert {"0700", account, "nobody"} <= {word.strip(",.()") for word in message.split()}
    assert files.explain_inaccessible_parent("/etc/nothing/there", "nobody-of-this-name") == ""


def test_interrupted_atomic_write_keeps_the_old_file(tmp_path):
    path = tmp_path / "file"
    fs.write_text(path, "one\r\n", 0o600)
    with pytest.raises(RuntimeError, match="killed"), fs.replacing(path, 0o644) as file:
        file.write(b"tw")
        raise RuntimeError("killed")
    assert path.read_bytes() == b"one\r\n" and stat.S_IMODE(path.stat().st_mode) == 0o600
    assert os.listdir(tmp_path) == ["file"]


def test_temporary_file_of_an_atomic_write_is_hidden_and_lacks_the_extension_of_the_target_file(tmp_path):
    """The node exporter reads every *.prom file in a directory, and a module reads every *.jsonl file."""
    with fs.replacing(tmp_path / "a.prom", 0o644, mtime=9):
        (name,) = os.listdir(tmp_path)
        assert name.startswith(".") and not name.endswith(".prom")
        assert stat.S_IMODE((tmp_path / name).stat().st_mode) == 0o600
    assert (tmp_path / "a.prom").stat().st_mtime == 9


def test_diff_omits_cisterns_own_code():
    owner = {"owner": "root", "group": "root", "mode": "0644"}
    want = files.File("/usr/local/lib/cistern_start_guard/client.py", **owner, content="import new\n" * 100)
    shown = files.build_file_diff(want, files.FileState("file", "import old\n" * 100, **owner))
    assert shown.before == shown.after == ""
    assert files.build_file_diff(replace(want, path="/etc/redis/notify.py"), None).after == want.content
