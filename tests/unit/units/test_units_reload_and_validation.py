"""Reloading units, and validating new files before they replace the current ones."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.units import validate as units_checks
from ansible_collections.cistern.core.plugins.module_utils.units.plan import describe_step, plan_unit_changes
from messages import Message, raises

FILE = {"owner": "root", "group": "root", "mode": "0644", "absent": False}
RULES, DROP_IN = "/etc/p/rules", "/etc/systemd/system/p.service.d/c.conf"
UNIT = {"name": "p.service", "files": [DROP_IN], "reloads": [RULES, f"{RULES}/a.yml"]}
UNIT.update(ready="", check_command=[], absent=False)
RUNNING = {"load": "loaded", "active": "active", "enabled": "enabled", "reload": False, "since": 100, "reloaded": 0}
RUNNING["intact"] = True


def steps(text="a", mtime=50, swept=(), unit=None, **unit_state):
    """Return the steps for a host whose rule file has this text and that has no other drift."""
    path = f"{RULES}/a.yml"
    want = {"files": [{**FILE, "path": path, "content": "a"}], "users": [], "units": [{**UNIT, **(unit or {})}]}
    found = {"kind": "file", "mtime": mtime, **FILE}
    have = {
        "files": {path: {**found, "text": text}, RULES: {**found, "kind": "directory", "text": None}, DROP_IN: found},
        "users": [],
        "units": {"p.service": {**RUNNING, **unit_state}, "old.yml": {**RUNNING, "active": "inactive", "enabled": ""}},
        "swept": list(swept),
        "aside": {},
    }
    return [describe_step(step) for step in plan_unit_changes(want, have)]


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
        ({"swept": [f"{RULES}/old.yml"]}, [Message("FILE_REMOVE", "/etc/p/rules/old.yml"), RELOAD]),
        (
            {"text": "b", "unit": {"ready": "http://x"}},
            [Message("FILE_WRITE", "/etc/p/rules/a.yml"), RELOAD, Message("UNIT_WAIT_READY", "p.service")],
        ),
    ],
)
def test_reloads_or_restarts_unit_when_its_files_change(case, expected):
    assert steps(**case) == expected


WANTED = [{**FILE, "path": "/etc/p/p.yml", "content": "good"}, {**FILE, "path": "/etc/q", "content": "other"}]


def check(script):
    return [{"command": ["sh", "-c", script, "{root}/etc/p/p.yml"], "files": ["/etc/p/"]}]


def test_config_validator_runs_when_its_files_change_or_its_unit_starts():
    want = {"checks": check(""), "units": [{**UNIT, "reloads": ["/etc/p/p.yml"]}]}
    assert units_checks.select_validation_commands(want, [{"do": "write", "path": "/etc/p/p.yml"}])
    assert not units_checks.select_validation_commands(want, [{"do": "write", "path": "/etc/q"}])
    # Unchanged files can have become invalid, for example after an upgrade.
    assert units_checks.select_validation_commands(want, [{"do": "start", "unit": "p.service"}])


def test_config_validation_command_receives_copies_of_only_the_files_that_it_checks():
    units_checks.validate_files_before_install(
        check('test "$(cat $0)" = good && test ! -e $(dirname $0)/../q'), WANTED, False
    )


def test_config_validator_error_masks_quoted_values():
    with raises(Refused, "FILE_VALIDATION_FAILED", "field 'x' in (hidden) of /etc/p/p.yml"):
        units_checks.validate_files_before_install(
            check("echo \"field 'x' in \\`a secret\\` of $0\" >&2; exit 1"), WANTED, False
        )


@pytest.mark.parametrize("quoted", [r'"a\"geheim\"\\"', "`a`geheim`b`", '`a"b`geheim`', '"a`b`geheim"'])
def test_config_validator_error_masks_values_that_contain_quotes(quoted):
    with raises(Refused, "FILE_VALIDATION_FAILED", "cannot parse (hidden) here"):
        units_checks.validate_files_before_install(
            check(f"printf %s 'cannot parse {quoted} here'; exit 1"), WANTED, False
        )


def test_missing_config_validator_is_tolerated_only_in_check_mode():
    missing = [{"command": ["no-such-program"], "files": ["/etc/p/"]}]
    units_checks.validate_files_before_install(missing, WANTED, True)
    with raises(Refused, "FILE_VALIDATOR_MISSING", "no-such-program"):
        units_checks.validate_files_before_install(missing, WANTED, False)
