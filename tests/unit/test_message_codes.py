"""Failures carry a code, and tests refer only to codes that exist."""

import ast
import re
from pathlib import Path

import pytest
from fast_yaml import load_yaml
from generator.codes import find_public_codes, find_stable_codes, find_step_codes
from messages import CODE, Message, extract_messages
from syntax_trees import list_nodes

ROOT = Path(__file__).resolve().parents[2]
FAILURES = {"Refused", "LosesData", "Failed", "BackupFailed", "Wrong", "fail_json", "warn"}


def leading_literal(node):
    """Return the literal text that an expression starts with, or "" if it starts with a computed value."""
    if isinstance(node, ast.JoinedStr):
        return leading_literal(node.values[0])
    if isinstance(node, ast.BinOp):
        return leading_literal(node.left)
    return str(node.value) if isinstance(node, ast.Constant) else ""


def test_hard_coded_failure_messages_in_plugins_have_error_codes():
    messages = [
        (path.name, leading_literal(argument))
        for path in ROOT.glob("plugins/**/*.py")
        for call in list_nodes(path.read_text(encoding="utf-8"))
        if isinstance(call, ast.Call) and getattr(call.func, "attr", getattr(call.func, "id", "")) in FAILURES
        for argument in [*call.args[:1], *(keyword.value for keyword in call.keywords if keyword.arg == "msg")]
    ]
    assert len(messages) > 100
    assert [(name, text) for name, text in messages if text and not CODE.match(text)] == []


def failure_messages(tasks):
    for task in tasks:
        for section in ("tasks", "block", "rescue", "always"):
            yield from failure_messages(task.get(section, []))
        for action, option in (("ansible.builtin.fail", "msg"), ("ansible.builtin.assert", "fail_msg")):
            if action in task:
                yield task[action].get(option, "")


def test_hard_coded_failure_messages_in_tasks_have_error_codes():
    paths = [*ROOT.glob("roles/*/tasks/**/*.yml"), *ROOT.glob("playbooks/*.yml")]
    messages = [text for path in paths for text in failure_messages(load_yaml(path.read_text(encoding="utf-8")))]
    assert messages
    assert [text for text in messages if not CODE.search(text) and not text.startswith("{{")] == []


def test_negative_assertions_in_tests_refer_only_to_existing_message_codes():
    """A misspelled code would make `not in` pass forever."""
    pattern = re.compile(r'Message\("(\w+)".*\) not in |"([A-Z]+_[A-Z_]+)" not in (?:messages\.)?codes')
    used = {"".join(match) for path in ROOT.glob("tests/**/*.py") for match in pattern.findall(path.read_text())}
    assert used - find_public_codes().keys() - find_step_codes() == set()


def test_only_health_doctor_and_confirmation_codes_are_stable():
    stable = find_stable_codes()
    assert {"HEALTH_CHECK_FAILED", "UNIT_NOT_RUNNING", "DISK_FULL", "REDIS_SETTING_EVICTS_KEYS"} <= stable
    # The second is a Risk that cannot be confirmed.
    assert not {"VAR_UNKNOWN", "REDIS_DOWNGRADE_REFUSED"} & stable


def test_stable_codes_exist():
    assert find_stable_codes() - find_public_codes().keys() == set()


@pytest.mark.parametrize(
    ("message", "matches"),
    [
        (Message("SET_VALUE", 20, "hz"), True),
        (Message("SET_VALUE", ["hz", 10, 20]), True),
        (Message("SET_VALUE", ["hz", 20, 10]), False),
        (Message("SET_VALUE", 2), False),
        (Message("SET_VALUE", "redis.conf"), False),
        (Message("FILE_WRITE", "hz"), False),
    ],
)
def test_message_matcher_requires_both_the_error_code_and_the_expected_values(message, matches):
    assert (message in extract_messages("a: [SET_VALUE] hz 10 ->\n  20\na: [FILE_WRITE] redis.conf")) == matches
