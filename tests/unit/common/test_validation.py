"""Validation of variables against an argument spec."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.common import validation as variables
from messages import Message

ENTRIES = {"type": "list", "options": {"name": {"type": "str", "required": True}, "port": {"type": "int"}}}
MAPPING = {
    "type": "dict",
    "options": {"mode": {"type": "str", "choices": ["keep", "replace"]}, "port": {"type": "int"}},
}


def host(broken=None, origins=None, **values):
    return variables.Declared(values=values, origins=origins or {}, broken=broken or {})


@pytest.mark.parametrize(
    ("value", "option"),
    [
        ("x", {"type": "str"}),
        (1, {"type": "int"}),
        # Strings, as -e passes them.
        ("-7", {"type": "int"}),
        ("0", {"type": "int"}),
        ("yes", {"type": "bool"}),
        ("False", {"type": "bool"}),
        (True, {"type": "bool"}),
        (1, {"type": "float"}),
        (0.5, {"type": "float"}),
        ([], {"type": "list"}),
        (["a"], {"type": "list"}),
        ([{"name": "a"}, {"name": "b", "port": 1}], ENTRIES),
        ({}, {"type": "dict"}),
        ({"any": 1}, {"type": "dict"}),
        ({"mode": "keep", "port": 1}, MAPPING),
        ("keep", {"type": "str", "choices": ["keep", "replace"]}),
        ("2", {"type": "int", "choices": [1, 2]}),
    ],
)
def test_accepts_values_that_match_the_spec(value, option):
    assert variables.validate_value(value, option) is None


@pytest.mark.parametrize(
    ("value", "option", "problem"),
    [
        (1, {"type": "str"}, Message("VAR_WRONG_TYPE", "1")),
        (None, {"type": "path"}, Message("VAR_WRONG_TYPE", "None")),
        ("07", {"type": "int"}, Message("VAR_WRONG_TYPE", "'07'")),
        (True, {"type": "int"}, Message("VAR_WRONG_TYPE", "True")),
        (1.5, {"type": "int"}, Message("VAR_WRONG_TYPE", "1.5")),
        (True, {"type": "float"}, Message("VAR_WRONG_TYPE", "True")),
        ("1", {"type": "float"}, Message("VAR_WRONG_TYPE", "'1'")),
        ("on", {"type": "bool"}, Message("VAR_WRONG_TYPE", "'on'")),
        (1, {"type": "bool"}, Message("VAR_WRONG_TYPE", "1")),
        ({}, {"type": "list"}, Message("VAR_WRONG_TYPE")),
        ([], {"type": "dict"}, Message("VAR_WRONG_TYPE")),
        ("a", {"type": "dict"}, Message("VAR_WRONG_TYPE")),
        ("[a]", {"type": "str", "choices": ["a"]}, Message("VAR_INVALID_CHOICE", "a", "'[a]'")),
        (
            "drop",
            {"type": "str", "choices": ["keep", "replace"]},
            Message("VAR_INVALID_CHOICE", "keep", "replace", "'drop'"),
        ),
        # YAML parses an unquoted `yes` as a boolean.
        (True, {"type": "str", "choices": ["off", "both"]}, Message("VAR_WRONG_TYPE", "off", "both", True)),
        (["a"], ENTRIES, Message("VAR_WRONG_TYPE")),
        ([{"name": "a"}, {"port": 1}], ENTRIES, Message("VAR_MISSING_KEY", "name")),
        ([{"name": "a"}, {"name": "b", "port": "x"}], ENTRIES, Message("VAR_WRONG_TYPE", "port", "'x'")),
        ({"mdoe": "keep"}, MAPPING, Message("VAR_UNKNOWN_KEY", "mdoe", "mode")),
        ({"port": 1, "mode": "drop"}, MAPPING, Message("VAR_INVALID_CHOICE", "mode", "keep", "replace", "'drop'")),
    ],
)
def test_rejects_values_that_do_not_match_the_spec(value, option, problem):
    assert variables.validate_value(value, option) == problem


@pytest.mark.parametrize(
    ("kind", "value", "has_hint"),
    [("list", " [a]", True), ("dict", "{a: 1}", True), ("list", "a", False), ("int", "{", False)],
)
def test_list_or_mapping_passed_as_a_string_gets_a_hint_about_extra_vars_syntax(kind, value, has_hint):
    assert (variables.validate_value(value, {"type": kind}) == Message("VAR_WRONG_TYPE", "-e")) is has_hint


def test_error_for_a_boolean_in_a_choice_variable_lists_the_valid_choices():
    options = {"redis_tls": {"type": "str", "choices": ["off", "both"]}}
    assert variables.separate_values_from_type_errors({"redis_tls": True}, options) == (
        {},
        {"redis_tls": Message("VAR_WRONG_TYPE", "off", "both", True)},
    )
    assert variables.separate_values_from_type_errors({"redis_tls": False}, options) == ({"redis_tls": False}, {})


def test_reports_every_invalid_variable_with_its_location():
    options = {
        "port": {"type": "int"},
        "name": {"type": "str", "required": True},
        "mode": {"type": "str", "required": True},
        "redis_password": {"type": "str"},
        "left": {"type": "int"},
    }
    invalid_host = host(
        {"mode": Finding("VAR_TEMPLATE_ERROR", "undefined")},
        {"port": "hosts.yml:3"},
        port="x",
        prot=1,
        redis_password=1234,
        mode=7,
    )
    errors = list(variables.validate_variables(invalid_host, options, home="group_vars/all"))
    assert errors == [
        Message("VAR_TEMPLATE_ERROR", "mode"),
        Message("VAR_UNKNOWN", ["prot", "port"]),
        Message("VAR_WRONG_TYPE", "port", "hosts.yml:3", "'x'"),
        Message("VAR_MISSING", "name", "group_vars/all"),
        Message("VAR_WRONG_TYPE", "redis_password"),
    ]
    assert "1234" not in str(errors[-1])


@pytest.mark.parametrize(
    ("value", "problems"),
    [
        ("sixteen letters!", []),
        ("fifteen letters", [Message("VAR_PASSWORD_TOO_SHORT", "secret", 15, 16)]),
        ("sixteen letters!\n", [Message("VAR_LINE_BREAK", "secret")]),
        ("a\0", [Message("VAR_PASSWORD_TOO_SHORT", "secret", 2, 16), Message("VAR_LINE_BREAK", "secret")]),
        (1234, []),
    ],
)
def test_password_must_have_at_least_16_characters_and_no_line_break(value, problems):
    assert list(variables.validate_password(host(secret=value), "secret")) == problems


@pytest.mark.parametrize(
    ("name", "value", "problem"),
    [
        ("memory_ratio", 0.001, None),
        ("memory_ratio", 0.999, None),
        ("memory_ratio", 0, Message("VAR_OUT_OF_RANGE", [0, 1, 0])),
        ("memory_ratio", 1, Message("VAR_OUT_OF_RANGE", [0, 1, 1])),
        ("hit_rate", 1, Message("VAR_OUT_OF_RANGE", [0, 1, 1])),
        ("hit_rate_lookups", 10, None),
        ("evictions", 0, None),
        ("evictions", -1, Message("VAR_OUT_OF_RANGE", -1)),
        ("evictions", True, Message("VAR_WRONG_TYPE", "True")),
        ("evictions", "1", Message("VAR_WRONG_TYPE", "'1'")),
        ("eviction", 1, Message("VAR_UNKNOWN_KEY", "evictions")),
    ],
)
def test_rejects_thresholds_with_an_unknown_name_or_wrong_type_or_out_of_range_value(name, value, problem):
    known = {"memory_ratio", "hit_rate", "hit_rate_lookups", "evictions"}
    found = list(variables.validate_thresholds(host(limits={name: value}), "limits", known))
    assert found == ([problem] if problem else [])
    assert all(name in error.subject and "limits" in error.subject for error in found)
    assert list(variables.validate_thresholds(host(limits=[name]), "limits", known)) == []


@pytest.mark.parametrize(("value", "number"), [("7", 7), (7.9, 7), (None, 5), ("x", 5), ([], 5)])
def test_integer_conversion_falls_back_to_the_default(value, number):
    assert variables.parse_integer_or_default(value, 5) == number


def test_type_names_in_errors_use_yaml_terms():
    names = [variables.describe_type(value) for value in ({}, [], None, "x", 1.5)]
    assert names[2:] == ["null", "str", "float"] and not {"dict", "list"} & {*names}


@pytest.mark.parametrize(
    ("value", "option"),
    [
        (["hunter2"], {"type": "str"}),
        ("[hunter2]", ENTRIES),
        (["hunter2"], ENTRIES),
        ([{"name": "a", "port": "hunter2"}], ENTRIES),
        ({"mode": "hunter2"}, MAPPING),
    ],
)
def test_errors_omit_the_values_of_secret_variables(value, option):
    options = {"redis_password": option}
    [error] = variables.validate_variables(host(redis_password=value), options, home="group_vars/all")
    _values, broken = variables.separate_values_from_type_errors({"redis_password": value}, options)
    assert "hunter2" not in f"{error} {broken}"


EXAMPLE = "replace-this-example-of-production"


@pytest.mark.parametrize(
    ("name", "value", "is_refused"),
    [
        ("redis_sentinel_password", EXAMPLE, True),
        ("citus_ca_passphrase", "development-password-only", True),
        ("cache_warm_password", f"{EXAMPLE}-2", True),
        ("redis_backup", {"password": EXAMPLE}, True),
        ("citus_backup", {"password": EXAMPLE}, True),
        ("redis_users", [{"name": "chat", "password": EXAMPLE}], True),
        ("monitoring_receivers", [{"email_configs": [{"auth_password": EXAMPLE}]}], True),
        # Needed to migrate away from an example password.
        ("redis_users", [{"name": "chat", "password": "not-published-anywhere", "previous_password": EXAMPLE}], False),
        ("redis_restore_backup", {"password": EXAMPLE}, False),
        ("citus_restore_backup", {"password": EXAMPLE}, False),
    ],
)
def test_rejects_passwords_copied_from_the_published_examples(name, value, is_refused):
    found = [*variables.validate_variables(host(**{name: value}), {name: {"type": type(value).__name__}}, "group_vars")]
    assert found == [Message("VAR_PASSWORD_PUBLISHED", name)] * is_refused
    assert EXAMPLE not in str(found)


@pytest.mark.parametrize("option", [ENTRIES, MAPPING], ids=["list", "mapping"])
@pytest.mark.parametrize("value", ["{requirepass: geheim}", ["requirepass geheim"], [["geheim"]], {"port": ["geheim"]}])
def test_type_error_does_not_show_a_container_because_it_may_contain_a_secret(option, value):
    [error] = variables.validate_variables(host(settings=value), {"settings": option}, home="")
    assert error == Message("VAR_WRONG_TYPE", "settings") and "geheim" not in str(error)


@pytest.mark.parametrize("name", ["redis_apt_repository", "citus_apt_repository", "postgresql_apt_repository"])
@pytest.mark.parametrize("key", ["uri", "key"])
@pytest.mark.parametrize("login", ["geheim@", "user:geheim@", "user:a/geheim@", ""])
def test_rejects_credentials_in_an_apt_repository(name, key, login):
    values = host(**{name: {key: f"https://{login}apt.example.net/of@alice"}})
    errors = list(variables.validate_variables(values, {name: {"type": "dict"}}, home=""))
    assert errors == ([Message("APT_URL_HAS_CREDENTIALS", name, key)] if login else []) and "geheim" not in str(errors)
