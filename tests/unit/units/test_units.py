"""The planner for files and systemd units. The cases are in cases/units/plan.

`want` and `have` override usual(), a timer and a service without drift. `steps` are the expected codes and values.
"""

import dataclasses
import fnmatch
import os
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.files import File, read_file_states
from ansible_collections.cistern.core.plugins.module_utils.host.steps import RemoveFile, WriteFile, apply_steps
from ansible_collections.cistern.core.plugins.module_utils.units import observe
from ansible_collections.cistern.core.plugins.module_utils.units.observe import UnitsState, observe_units
from ansible_collections.cistern.core.plugins.module_utils.units.plan import plan_unit_changes, summarize_steps
from ansible_collections.cistern.core.plugins.module_utils.units.spec import Unit, UnitsSpec
from ansible_collections.cistern.core.plugins.module_utils.units.steps import RemoveUnlistedFile
from case_files import Cases
from deep_merge import deep_merge
from local_host import GROUP, USER
from messages import Message, parse_expected_messages

CASES = Cases("units/plan", "want", "have", "steps")
TIMER, SERVICE, USERS = "/etc/systemd/system/a.timer", "/etc/systemd/system/a.service", "/etc/sysusers.d/a.conf"


def file(path):
    return {"path": path, "content": "x", "owner": "root", "group": "root", "mode": "0644", "absent": False}


def usual():
    found = {"kind": "file", "text": "x", "owner": "root", "group": "root", "mode": "0644", "mtime": 100}
    unit = {"load": "loaded", "active": "active", "enabled": "enabled", "activated": 200}
    want = {
        "files": {path: file(path) for path in (USERS, SERVICE, TIMER)},
        "users": ["a"],
        "units": {
            "a.service": {"name": "a.service", "files": [SERVICE], "reloads": [], "ready": "", "absent": False},
            "a.timer": {"name": "a.timer", "files": [TIMER], "reloads": [], "ready": "", "absent": False},
        },
        "remove_unlisted": [],
    }
    have = {
        "files": {path: dict(found) for path in (USERS, SERVICE, TIMER)},
        "users": ["a"],
        "units": {"a.service": dict(unit), "a.timer": dict(unit)},
    }
    return want, have


@CASES.each
def test_systemd_unit_plan_has_the_expected_steps(case_name):
    case = CASES.read(case_name)
    want, have = usual()
    want, have = deep_merge(want, case.get("want", {})), deep_merge(have, case.get("have", {}))
    want = {**want, "files": list(want["files"].values()), "units": list(want["units"].values())}
    steps = plan_unit_changes(records.load(UnitsSpec, want), records.load(UnitsState, have))
    assert summarize_steps(steps) == parse_expected_messages(case["steps"])


@pytest.mark.parametrize("is_listed", [True, False])
def test_stops_only_the_running_jobs_whose_unit_file_is_removed(tmp_path, monkeypatch, is_listed):
    def list_units(state, *patterns):
        running = ["old@now.service", "older@now.service", "kept@now.service"] if "activating" in state else []
        return [name for pattern in patterns for name in fnmatch.filter(running, pattern)]

    monkeypatch.setattr(observe, "UNITS", f"{tmp_path}/")
    monkeypatch.setattr(systemd, "list_units", list_units)
    monkeypatch.setattr(systemd, "read_unit_states", lambda names: {})
    kept, old = (File(str(tmp_path / f"{name}@.service"), USER, GROUP, "0644", "x") for name in ("kept", "old"))
    apply_steps([WriteFile(kept), WriteFile(old)], None)
    files = [kept, dataclasses.replace(old, absent=True)] if is_listed else [kept]
    want = UnitsSpec(files, remove_unlisted=[] if is_listed else [f"{tmp_path}/*"])
    steps = plan_unit_changes(want, observe_units(want))
    assert summarize_steps(steps) == [Message("UNIT_STOP", "old@now.service"), Message("FILE_REMOVE", old.path)]


def written(names):
    spec = UnitsSpec([File(**file(f"/usr/local/lib/x/{name}.py")) for name in names])
    return summarize_steps(plan_unit_changes(spec, UnitsState(dict.fromkeys(each.path for each in spec.files), [], {})))


def test_five_or_more_file_writes_in_a_directory_are_reported_as_one_line():
    assert written("abcdef") == [Message("FILE_WRITE", 6, "/usr/local/lib/x")]
    assert written("abcde") == [Message("FILE_WRITE", 5, "/usr/local/lib/x")]
    assert written("abcd") == [Message("FILE_WRITE", f"/usr/local/lib/x/{name}.py") for name in "abcd"]


def test_changes_to_a_few_files_are_reported_with_one_line_per_file():
    steps = [
        RemoveFile(File(**{**file("/etc/x/a"), "absent": True})),
        *(WriteFile(File(**file(f"/etc/x/{name}"))) for name in "bcde"),
    ]
    assert summarize_steps(steps) == [
        Message("FILE_REMOVE", "/etc/x/a"),
        *[Message("FILE_WRITE", f"/etc/x/{name}") for name in "bcde"],
    ]


def test_backing_up_an_unmanaged_file_does_not_overwrite_earlier_backups(tmp_path):
    path = tmp_path / "prometheus.yml"
    want = UnitsSpec([], remove_unlisted=[f"{tmp_path}/*"], ownership_marker=str(tmp_path / "mark"))
    lines = []
    for text in ("first", "second", "third"):
        path.write_text(text)
        steps = plan_unit_changes(want, observe_units(want))
        lines += summarize_steps(steps)
        apply_steps(steps, want)
    assert lines == [Message("FILE_RENAME", [path, f"{path}.before-cistern{end}"]) for end in ("", "-2", "-3")]
    assert sorted(each.read_text() for each in tmp_path.iterdir()) == ["first", "second", "third"]
    assert plan_unit_changes(want, observe_units(want)) == []


def test_keeps_only_the_foreign_files_after_the_first_run(tmp_path):
    own = "# Written by Cistern\n"
    texts = {"replaced.yml": "theirs", "edited.yml": f"{own}edit", "unlisted.yml": "theirs", "obsolete.yml": own}
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    wanted = [File(str(tmp_path / name), USER, GROUP, "0644", own) for name in ("replaced.yml", "edited.yml")]
    want = UnitsSpec(wanted, remove_unlisted=[f"{tmp_path}/*"], keep_foreign=[f"{tmp_path}/*.yml"])
    apply_steps(plan_unit_changes(want, observe_units(want)), want)
    assert {each.name: each.read_text() for each in tmp_path.iterdir()} == {
        **dict.fromkeys(("replaced.yml", "edited.yml"), own),
        **dict.fromkeys(("replaced.yml.before-cistern", "unlisted.yml.before-cistern"), "theirs"),
    }
    assert plan_unit_changes(want, observe_units(want)) == []


def test_unmodified_package_config_file_is_overwritten_without_a_backup_copy():
    """Every Debian machine has /etc/debconf.conf, unmodified."""
    path = "/etc/debconf.conf"
    want = UnitsSpec([File(**file(path))], ownership_marker="/nonexistent")
    assert summarize_steps(plan_unit_changes(want, observe_units(want))) == [Message("FILE_WRITE", path)]


def test_summary_line_for_many_file_writes_appears_where_the_first_write_would_be_listed():
    steps = [WriteFile(File(**file(f"/usr/local/lib/x/{name}.py"))) for name in "abcdef"]
    steps.insert(1, RemoveUnlistedFile("/etc/old"))
    assert summarize_steps(steps) == [Message("FILE_WRITE", 6, "/usr/local/lib/x"), Message("FILE_REMOVE", "/etc/old")]


@pytest.mark.parametrize(
    ("before", "is_unordered", "restarts"),
    [("run b a", True, False), ("run b a", False, True), ("run a c", True, True)],
)
def test_reordered_arguments_restart_no_unit_that_ignores_their_order(
    tmp_path: Path, before: str, is_unordered: bool, restarts: bool
) -> None:
    path = tmp_path / "a.conf"
    file = File(str(path), USER, GROUP, "0644", "run a b")
    apply_steps([WriteFile(file.with_text(before))], None)
    os.utime(path, (100, 100))
    want = UnitsSpec([file], units=[Unit("a.service", [file.path], unordered_files=[file.path] * is_unordered)])
    state = records.load(UnitsState, usual()[1])
    steps = plan_unit_changes(want, dataclasses.replace(state, files=read_file_states([file.path])))
    assert [step.code for step in steps] == ["FILE_WRITE", *["UNIT_RESTART"] * restarts]
    # The next run compares the modification time with the unit's start.
    apply_steps(steps[:1], None)
    assert (path.read_text(), path.stat().st_mtime > 100) == ("run a b", restarts)
