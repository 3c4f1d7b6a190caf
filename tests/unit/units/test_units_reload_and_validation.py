"""Reloading units, and validating new files before they replace the current ones."""

import subprocess

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import interruption, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.files import File, FileState
from ansible_collections.cistern.core.plugins.module_utils.host.steps import WriteFile
from ansible_collections.cistern.core.plugins.module_utils.host.systemd import UnitState
from ansible_collections.cistern.core.plugins.module_utils.units import apply, validate
from ansible_collections.cistern.core.plugins.module_utils.units.observe import UnitsState
from ansible_collections.cistern.core.plugins.module_utils.units.plan import plan_unit_changes
from ansible_collections.cistern.core.plugins.module_utils.units.spec import Check, ProxyTrial, Unit, UnitsSpec
from ansible_collections.cistern.core.plugins.module_utils.units.steps import RestartUnit, StartUnit, StopUnit
from messages import Message, raises

SUCCESS = subprocess.CompletedProcess([], 0)
OWNER = ("root", "root", "0644")
RULES, DROP_IN = "/etc/p/rules", "/etc/systemd/system/p.service.d/c.conf"
UNIT = {"name": "p.service", "files": [DROP_IN], "reloads": [RULES, f"{RULES}/a.yml"]}


def steps(text="a", mtime=50, removable=(), unit=None, reloaded=0, active="active"):
    """Return the steps for a host whose rule file has this text and that has no other drift."""
    path = f"{RULES}/a.yml"
    spec = UnitsSpec([File(path, *OWNER, "a")], units=[Unit(**UNIT | (unit or {}))])
    found = FileState("file", text, *OWNER, mtime)
    state = UnitsState(
        files={path: found, RULES: FileState("directory", None, *OWNER, mtime), DROP_IN: found},
        users=[],
        units={"p.service": UnitState("loaded", active, "enabled", activated=100), "old.yml": UnitState()},
        reload_times={"p.service": reloaded},
        removable=list(removable),
    )
    return plan_unit_changes(spec, state)


RELOAD = Message("UNIT_RELOAD", "p.service")


@pytest.mark.parametrize(
    ("case", "expected"),
    [
        ({}, []),
        ({"text": "b"}, [Message("FILE_WRITE", "/etc/p/rules/a.yml"), RELOAD]),
        # A run was killed between writing the file and reloading.
        ({"mtime": 150, "unit": {"files": []}}, [RELOAD]),
        ({"mtime": 150, "unit": {"files": []}, "reloaded": 200}, []),
        # A restart makes the reload unnecessary.
        ({"mtime": 150}, [Message("UNIT_RESTART", "p.service")]),
        (
            {"text": "b", "active": "failed"},
            [Message("FILE_WRITE", "/etc/p/rules/a.yml"), Message("UNIT_START", "p.service")],
        ),
        ({"removable": [f"{RULES}/old.yml"]}, [Message("FILE_REMOVE", "/etc/p/rules/old.yml"), RELOAD]),
        (
            {"text": "b", "unit": {"ready": "http://x"}},
            [Message("FILE_WRITE", "/etc/p/rules/a.yml"), RELOAD, Message("UNIT_WAIT_READY", "p.service")],
        ),
    ],
)
def test_reloads_or_restarts_unit_when_its_files_change(case, expected):
    assert steps(**case) == expected


WANTED = [File("/etc/p/p.yml", *OWNER, "good"), File("/etc/q", *OWNER, "other")]


def check(script):
    return [Check(["sh", "-c", script, "{root}/etc/p/p.yml"], ["/etc/p/"])]


def test_config_validator_runs_when_its_files_change_or_its_unit_starts():
    want = UnitsSpec([], checks=check(""), units=[Unit("p.service", reloads=["/etc/p/p.yml"])])
    assert validate.select_validation_commands(want, [WriteFile(WANTED[0])])
    assert not validate.select_validation_commands(want, [WriteFile(WANTED[1])])
    # Unchanged files can have become invalid, for example after an upgrade.
    assert validate.select_validation_commands(want, [StartUnit("p.service")])


def test_config_validation_command_receives_copies_of_only_the_files_that_it_checks():
    validate.validate_files_before_install(
        check('test "$(cat $0)" = good && test ! -e $(dirname $0)/../q'), WANTED, False
    )


def test_config_validator_error_masks_quoted_values():
    with raises(Refused, "FILE_VALIDATION_FAILED", "field 'x' in (hidden) of /etc/p/p.yml"):
        validate.validate_files_before_install(
            check("echo \"field 'x' in \\`a secret\\` of $0\" >&2; exit 1"), WANTED, False
        )


@pytest.mark.parametrize("quoted", [r'"a\"geheim\"\\"', "`a`geheim`b`", '`a"b`geheim`', '"a`b`geheim"'])
def test_config_validator_error_masks_values_that_contain_quotes(quoted):
    with raises(Refused, "FILE_VALIDATION_FAILED", "cannot parse (hidden) here"):
        validate.validate_files_before_install(check(f"printf %s 'cannot parse {quoted} here'; exit 1"), WANTED, False)


def test_missing_config_validator_is_tolerated_only_in_check_mode():
    missing = [Check(["no-such-program"], ["/etc/p/"])]
    validate.validate_files_before_install(missing, WANTED, True)
    with raises(Refused, "FILE_VALIDATOR_MISSING", "no-such-program"):
        validate.validate_files_before_install(missing, WANTED, False)


@pytest.mark.parametrize("completed", [0, 1])
def test_ended_run_begins_no_changes_and_no_further_restart(monkeypatch, completed):
    calls = []
    monkeypatch.setattr(apply, "plan_unit_changes", lambda *_args: [StartUnit("a.service"), RestartUnit("b.service")])
    monkeypatch.setattr(systemd, "run_systemctl", lambda *args: calls.append(args))
    monkeypatch.setattr(interruption, "has_run_ended", lambda: len(calls) >= completed)
    with pytest.raises(interruption.RunEnded):
        apply._apply(UnitsSpec([]), None, apply.UnitsResult(), False, lambda: None)
    assert len(calls) == completed


def test_name_of_a_removed_data_file_does_not_stop_a_unit():
    """A service user may choose the name."""
    assert steps(removable=["/var/lib/cistern/cache-warm/redis/p.service"]) == [Message("FILE_REMOVE")]


def test_stopped_unit_is_not_left_in_the_failed_state(monkeypatch):
    calls = []
    monkeypatch.setattr(systemd, "_call_systemctl", lambda *words, **_options: calls.append(words) or SUCCESS)
    StopUnit("a.service").apply(None)
    assert calls[-1] == ("reset-failed", "a.service")


@pytest.mark.parametrize(
    ("planned", "check_mode", "expected"),
    [([WriteFile(WANTED[0])], False, ["trial", "apply"]), ([WriteFile(WANTED[0])], True, []), ([], False, [])],
)
def test_proxy_trial_precedes_only_real_changes(monkeypatch, planned, check_mode, expected):
    calls = []
    monkeypatch.setattr(apply, "plan_unit_changes", lambda *_args: [] if calls else planned)
    monkeypatch.setattr(apply, "apply_steps", lambda *_args: calls.append("apply"))
    spec = UnitsSpec([], proxy_trial=ProxyTrial("redis", WANTED[0].path, "nobody"))
    apply._apply(
        spec,
        UnitsState({WANTED[0].path: None}, [], {}),
        apply.UnitsResult(),
        check_mode,
        lambda: None,
        lambda _spec: calls.append("trial"),
    )
    assert calls == expected
