"""systemd lists a failed unit even after its file is removed, so a removal resets that state."""

import fnmatch
import subprocess
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.host.files import File
from ansible_collections.cistern.core.plugins.module_utils.units import apply, observe
from ansible_collections.cistern.core.plugins.module_utils.units.spec import Unit, UnitsSpec


@pytest.fixture
def failed(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> set[str]:
    """The failed units of a systemd whose unit files are in `tmp_path`. Its other units are running."""
    units: set[str] = set()

    def systemctl(operation: str, *words: str, **_options: object) -> subprocess.CompletedProcess[str]:
        if operation == "reset-failed":
            units.difference_update(words)
        listed = [name for name in units if any(fnmatch.fnmatchcase(name, word) for word in words)]
        return subprocess.CompletedProcess([], 0, "".join(f"{name} loaded failed failed Job\n" for name in listed), "")

    def read_state(name: str) -> systemd.UnitState:
        if name == "warm@kept.timer":
            return systemd.UnitState("loaded", "active", "enabled")
        load = "loaded" if (tmp_path / name).exists() else "not-found"
        return systemd.UnitState(load, "failed" if name in units else "inactive")

    monkeypatch.setattr(systemd, "_call_systemctl", systemctl)
    monkeypatch.setattr(systemd, "read_unit_states", lambda names: {name: read_state(name) for name in names})
    monkeypatch.setattr(systemd, "read_journal_tail", lambda _unit: "")
    monkeypatch.setattr(systemd, "RUNTIME_DIRECTORY", str(tmp_path / "run"))
    monkeypatch.setattr(observe, "UNITS", f"{tmp_path}/")
    return units


def converge(spec: UnitsSpec) -> None:
    """Check mode must predict the steps, and a second run must have none."""
    predicted = apply.converge(spec, True, lambda: None).steps
    assert apply.converge(spec, False, lambda: None).steps == predicted
    assert not apply.converge(spec, False, lambda: None).changed


def describe_file(path: Path, absent: bool = False) -> File:
    return File(str(path), path.parent.owner(), path.parent.group(), "0644", "x", absent=absent)


@pytest.mark.parametrize("has_timer", [True, False], ids=["timer is removed now", "timer was removed earlier"])
def test_resets_only_the_job_of_a_deleted_timer(failed: set[str], tmp_path: Path, has_timer: bool) -> None:
    if has_timer:
        (tmp_path / "warm@deleted.timer").touch()
    failed |= {"warm@deleted.service", "warm@kept.service", "other.service"}
    kept = tmp_path / "warm@kept.timer"
    converge(UnitsSpec([describe_file(kept)], units=[Unit(kept.name)], remove_unlisted=[f"{tmp_path}/warm@*.timer"]))
    assert failed == {"warm@kept.service", "other.service"}


@pytest.mark.parametrize(
    ("name", "unit"), [("a.service", "a.service"), ("a.timer", "a.service"), ("a@.service", "a@take.service")]
)
def test_resets_the_units_of_a_removed_file(failed: set[str], tmp_path: Path, name: str, unit: str) -> None:
    (tmp_path / name).touch()
    failed |= {unit, "ab.service"}
    converge(UnitsSpec([describe_file(tmp_path / name, absent=True)]))
    assert failed == {"ab.service"}


def test_resets_an_absent_unit_whose_file_belongs_to_a_package(failed: set[str]) -> None:
    failed.add("exporter.service")
    converge(UnitsSpec([], units=[Unit("exporter.service", absent=True)]))
    assert failed == set()


def test_keeps_the_failure_of_a_manually_started_job_without_a_schedule(failed: set[str], tmp_path: Path) -> None:
    failed.add("backup@verify.service")
    timer = tmp_path / "backup@verify.timer"
    converge(UnitsSpec([describe_file(timer, absent=True)], units=[Unit(timer.name, absent=True)]))
    assert failed == {"backup@verify.service"}


def test_converges_although_a_unit_recreates_a_deleted_file(failed, tmp_path, monkeypatch):
    record, timer = tmp_path / "facts.json", tmp_path / "warm@kept.timer"
    record.write_text("old")
    monkeypatch.setattr(systemd, "run_systemctl", lambda *_words, **_options: record.write_text("new"))
    files = [describe_file(timer), describe_file(record, absent=True)]
    spec = UnitsSpec(files, units=[Unit(timer.name, [str(record)])], recreated=[str(record)])
    assert apply.converge(spec, False, lambda: None).changed and record.read_text() == "new"
