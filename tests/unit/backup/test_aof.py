"""The copy of an append-only file: which parts, which times, and that it is made anew where the server rewrites it."""

import subprocess
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed, Damaged
from ansible_collections.cistern.core.plugins.module_utils.backup.redis import aof, listing, take
from messages import raises

MANIFEST = (
    "file appendonly.aof.5.base.rdb seq 5 type b\nfile appendonly.aof.5.incr.aof seq 5 type i startoffset 265040595\n"
)


@pytest.fixture
def server(tmp_path, monkeypatch):
    """The folder of a server, and {"ran": the words redis-check-aof was called with, "fails": its exit code}."""
    folder = tmp_path / "appendonlydir"
    folder.mkdir()
    (folder / "appendonly.aof.manifest").write_text(MANIFEST)
    (folder / "appendonly.aof.5.base.rdb").write_bytes(b"REDIS0012")
    (folder / "appendonly.aof.5.incr.aof").write_bytes(
        b"#TS:1000\r\n*1\r\n$4\r\nPING\r\n#TS:1060\r\n*1\r\n$4\r\nPING\r\n"
    )
    state = {"ran": [], "fails": 0}

    def run(words, **_options):
        state["ran"].append(words[1:])
        return types.SimpleNamespace(returncode=state["fails"], stdout="AOF is not valid\n", stderr="")

    monkeypatch.setattr(subprocess, "run", run)
    state["job"] = types.SimpleNamespace(aof={"folder": str(folder), "file": "appendonly.aof"})
    return state


def test_what_is_appended_is_copied_with_its_times(server, tmp_path):
    found = aof.copy(server["job"], str(tmp_path / "copy"))
    copied = tmp_path / "copy/aof"
    assert {path.name for path in copied.iterdir()} == {path.name for path in (tmp_path / "appendonlydir").iterdir()}
    assert found == {
        "aof_since": 1000,
        "aof_until": 1060,
        "aof_bytes": sum(path.stat().st_size for path in copied.iterdir()),
    }
    # the last command may be there by half
    assert server["ran"] == [["--fix", str(copied / "appendonly.aof.manifest")]]


def test_where_none_is_wanted_nothing_is_copied(tmp_path):
    assert aof.copy(types.SimpleNamespace(aof={}), str(tmp_path)) == {} and list(tmp_path.iterdir()) == []


def test_a_file_without_times_reaches_nowhere(server, tmp_path):
    (tmp_path / "appendonlydir/appendonly.aof.5.incr.aof").write_bytes(b"*1\r\n$4\r\nPING\r\n")
    assert set(aof.copy(server["job"], str(tmp_path / "copy"))) == {"aof_bytes"}


def test_a_time_is_found_where_two_blocks_meet(server, tmp_path, monkeypatch):
    monkeypatch.setattr(aof, "_BLOCK", 7)
    found = aof.copy(server["job"], str(tmp_path / "copy"))
    assert (found["aof_since"], found["aof_until"]) == (1000, 1060)


def test_a_value_that_looks_like_a_time_within_a_line_is_none(server, tmp_path):
    path = tmp_path / "appendonlydir/appendonly.aof.5.incr.aof"
    path.write_bytes(b"#TS:1000\r\n$9\r\nx #TS:99\r\n")
    assert aof.copy(server["job"], str(tmp_path / "copy"))["aof_until"] == 1000


def test_a_rewrite_meanwhile_has_it_copied_anew(server, tmp_path, monkeypatch):
    real, calls = aof._manifest, []

    def manifest(folder, name):
        calls.append(name)
        return real(folder, name) if len(calls) != 2 else ["another"]

    monkeypatch.setattr(aof, "_manifest", manifest)
    assert aof.copy(server["job"], str(tmp_path / "copy"))["aof_since"] == 1000 and len(calls) == 4


def test_a_part_that_is_gone_meanwhile_has_it_copied_anew_until_nobody_waits_longer(server, tmp_path):
    (tmp_path / "appendonlydir/appendonly.aof.5.base.rdb").unlink()
    with raises(BackupFailed, "BACKUP_AOF_UNSTABLE", "auto-aof-rewrite-percentage"):
        aof.copy(server["job"], str(tmp_path / "copy"))


def test_a_copy_is_checked_and_cut_by_the_tool_of_the_server(server, tmp_path):
    aof.copy(server["job"], str(tmp_path))
    manifest = str(tmp_path / "aof/appendonly.aof.manifest")
    aof.check(str(tmp_path))
    assert aof.cut(str(tmp_path), 1030.9) == "appendonly.aof"
    assert server["ran"][1:] == [[manifest], ["--truncate-to-timestamp", "1030", manifest]]
    server["fails"] = 1
    with raises(Damaged, "BACKUP_AOF_CORRUPT", "AOF is not valid"):
        aof.check(str(tmp_path))


def test_a_backup_without_one_is_whole_and_cannot_be_cut(tmp_path):
    aof.check(str(tmp_path))
    with raises(BackupFailed, "BACKUP_AOF_MISSING"):
        aof.cut(str(tmp_path), 1000)


# -- which backup a time means

NOON = 1795867200


def listed(**at):
    """Backups by name: (taken at, aof_since, aof_until), the newest first."""
    found = [
        {
            "id": name,
            "was": name,
            "at": when,
            "kept": False,
            **({"aof_since": since, "aof_until": until} if since else {}),
        }
        for name, (when, since, until) in at.items()
    ]
    return sorted(found, key=lambda each: each["at"], reverse=True)


@pytest.mark.parametrize(
    ("wanted", "meant", "moment"),
    [
        (NOON - 1, "before", None),  # just before the file reaches
        (NOON, "first", NOON),
        (NOON + 500, "first", NOON + 500),  # the first that has it, not the newest
        (NOON + 1000, "first", NOON + 1000),
        (NOON + 1001, "second", NOON + 1001),
        (NOON + 4000, "second", None),  # nothing has it: the newest one up to it
    ],
)
def test_a_second_is_meant_where_an_append_only_file_has_it(wanted, meant, moment):
    found = listed(
        before=(NOON - 3600, None, None),
        first=(NOON + 1005, NOON, NOON + 1000),
        second=(NOON + 3600, NOON, NOON + 3590),
    )
    chosen = listing.chosen(found, str(wanted))
    assert (chosen["id"], chosen.get("moment")) == (meant, moment)


def test_the_way_back_from_a_restore_is_not_meant_by_a_time_it_reaches():
    found = [
        {**each, "kept": each["id"] == "kept"}
        for each in listed(taken=(NOON, None, None), kept=(NOON + 9, NOON, NOON + 8))
    ]
    assert listing.chosen(found, str(NOON + 5))["id"] == "taken"


# -- what is forgotten


def test_what_was_asked_for_outlives_the_rules_of_the_schedule():
    called = []
    restic = types.SimpleNamespace(call=lambda *words: called.append(words), snapshots=lambda _series: [])
    take._forget(types.SimpleNamespace(restic=restic, series="cache", keep={"hourly": 24, "daily": 0}))
    common = ("forget", "--host", "cache", "--tag")
    more = ("--group-by", "host", "--keep-tag", "verified")
    assert called == [
        (*common, "redis,manual", *more, "--keep-within", "7d"),
        (*common, "redis,scheduled", *more, "--keep-hourly", "24", "--keep-daily", "0", "--prune"),
    ]
