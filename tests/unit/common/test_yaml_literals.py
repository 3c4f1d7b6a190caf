"""Detection of values that YAML parses differently from how they were written."""

import datetime

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.cistern.core.plugins.plugin_utils.ansible_compat import HAS_DATA_TAGGING
from ansible_collections.cistern.core.plugins.plugin_utils.common import validation as variables
from ansible_collections.cistern.core.plugins.plugin_utils.common.yaml_literals import find_unintended_yaml_conversions
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives, schema
from messages import Message


def read(tmp_path, text):
    path = tmp_path / "vars.yml"
    path.write_text(text, encoding="utf-8")
    return DataLoader().load_from_file(str(path))


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("a: 0770", Message("VAR_YAML_AMBIGUOUS_NUMBER", "a", 504, "'0770'")),
        ("b: 1\nc: 2\na: 0770", Message("VAR_YAML_AMBIGUOUS_NUMBER", "a", 504, "'0770'")),
        ("{a: 0660}", Message("VAR_YAML_AMBIGUOUS_NUMBER", "a", 432, "'0660'")),
        ("a: 22:30  # a time", Message("VAR_YAML_AMBIGUOUS_NUMBER", "a", 1350, "'22:30'")),
        pytest.param(
            "a: {b: [x, 1_000]}",
            Message("VAR_YAML_AMBIGUOUS_NUMBER", "a: b", 1000, "'1_000'"),
            marks=pytest.mark.skipif(not HAS_DATA_TAGGING, reason="a number in a list has no source position"),
        ),
        ("a: 0x10", Message("VAR_YAML_AMBIGUOUS_NUMBER", "a", 16, "'0x10'")),
        ("a: 2026-01-02", Message("VAR_YAML_UNQUOTED_DATE", "a:", "2026-01-02")),
        ("a: 190:20:30.15", Message("VAR_YAML_AMBIGUOUS_NUMBER", "a", 685230.15, "'190:20:30.15'")),
    ],
)
def test_rejects_ambiguous_yaml_numbers_and_dates(tmp_path, text, message):
    assert list(find_unintended_yaml_conversions(read(tmp_path, text))) == [message]


@pytest.mark.parametrize(
    "text", ["a: '0770'", "a: 770", "a: -1", "a: 0", "a: 0.25", "a: 0.90", "a: 1e3", "a: [1, 2]", "a: on"]
)
def test_accepts_unambiguous_yaml_values(tmp_path, text):
    assert list(find_unintended_yaml_conversions(read(tmp_path, text))) == []


def test_yaml_ambiguity_check_is_skipped_if_the_source_line_no_longer_exists(tmp_path):
    gone, short = read(tmp_path, "a: 0770"), tmp_path / "short.yml"
    (tmp_path / "vars.yml").unlink()
    assert list(find_unintended_yaml_conversions(gone)) == []
    short.write_text("b: 1\na: 0770\n", encoding="utf-8")
    value = DataLoader().load_from_file(str(short))
    short.write_text("b: 1\n", encoding="utf-8")
    assert list(find_unintended_yaml_conversions(value)) == []


def test_rejects_date_value_without_a_source_location():
    message = Message("VAR_YAML_UNQUOTED_DATE", "2026-01-02")
    assert list(find_unintended_yaml_conversions([datetime.date(2026, 1, 2), 7, True])) == [message]


def test_file_mode_without_a_source_location_must_be_a_string(tmp_path):
    def message(value):
        found = directives.find_invalid_settings({"unixsocketperm": value}, schema.load_directives(), "7.0.15")
        return [problem.finding for problem in found]

    assert message(504) == [Message("VAR_YAML_AMBIGUOUS_NUMBER", 504)]
    assert message("0770") == message("770") == []
    unquoted = message(read(tmp_path, "a: 770")["a"])
    assert unquoted == ([] if HAS_DATA_TAGGING else [Message("VAR_YAML_AMBIGUOUS_NUMBER", 770)])


def test_rejects_mapping_keys_that_are_not_strings(tmp_path):
    errors = list(find_unintended_yaml_conversions(read(tmp_path, "{on: {column: x}, 12: y, 'no': 2}")))
    assert errors == [Message("VAR_YAML_KEY_NOT_STRING", True), Message("VAR_YAML_KEY_NOT_STRING", 12)]


def test_error_messages_show_the_yaml_type_instead_of_the_internal_ansible_class():
    class Tagged(datetime.date):
        """Like the subclasses in which Ansible records a value's origin."""

    assert variables.describe_type(Tagged(2026, 1, 2)) == variables.describe_type(datetime.date(2026, 1, 2)) != "date"
