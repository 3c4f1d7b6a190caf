"""Variables of other roles are ignored, and likely mistakes are rejected."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files, validation, variable_names
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives, schema
from any_ansible import trust_as_template
from local_role import resolve_host_variables
from messages import Message

UNEVALUABLE = trust_as_template("{{ undefined_elsewhere.key + 1 }}")


def validate(name, **variables):
    """Return the errors for a host that sets `name` to a value that raises when it is evaluated."""
    role = name.partition("_")[0]
    inventory = resolve_host_variables(role, "a", {"a": {name: UNEVALUABLE, **variables}}).inventory
    host = inventory.read("a", role, (f"{role}_",))
    options = {key: {**option, "required": False} for key, option in role_files.load_role_argument_spec(role).items()}
    return list(validation.validate_variables(host, options, "group_vars"))


@pytest.mark.parametrize(
    "name",
    [
        *("redis_host", "redis_exporter_version", "redis_sentinel_host", "redis_url", "redis_db", "redis_user"),
        *("firewall_allowed_tcp_ports", "firewall_enabled", "cache_dir", "monitoring_enabled", "citus_host"),
    ],
)
def test_ignores_variables_of_other_roles_without_evaluating_them(name):
    assert validate(name) == []


@pytest.mark.parametrize(
    ("name", "suggestion"),
    [
        ("redis_prot", "redis_port"),
        ("redis_pasword", "redis_password"),
        ("redis_TLS", "redis_tls"),
        ("redis_datadir", "redis_data_dir"),
        ("firewall_alow", "firewall_allow"),
        ("monitoring_reciever", "monitoring_receivers"),
    ],
)
def test_rejects_misspelled_variable_names(name, suggestion):
    assert validate(name) == [Message("VAR_UNKNOWN", name, suggestion, "cistern_ignore_variables")]


@pytest.mark.parametrize(
    ("name", "replacement"),
    [
        ("redis_requirepass", "redis_password"),
        ("redis_maxmemory", "maxmemory in redis_config"),
        ("redis_bind_interface", "redis_bind"),
        ("redis_slave_priority", "replica-priority in redis_config"),
    ],
)
def test_variable_from_a_third_party_redis_role_is_rejected_with_the_name_to_use_instead(name, replacement):
    assert validate(name) == [Message("VAR_OF_OTHER_ROLE", name, replacement, "cistern_ignore_variables")]


def test_migration_hints_for_third_party_role_variables_name_only_valid_redis_directives():
    foreign = variable_names.FOREIGN_VARIABLES | variable_names.IGNORED_VARIABLES
    assert not foreign.keys() & role_files.load_role_argument_spec("redis").keys()
    for name in variable_names.FOREIGN_DIRECTIVES.values():
        found = str(
            [
                str(each.finding)
                for each in directives.find_invalid_settings(
                    {name: "1"}, schema.load_directives(), "7.0", together=False
                )
            ]
        )
        assert "REDIS_DIRECTIVE_" not in found, name


@pytest.mark.parametrize("name", ["redis_prot", "redis_enabled", "redis_timeout"])
@pytest.mark.parametrize(
    "ignored", [["redis_prot", "redis_enabled", "redis_timeout"], "redis_prot,redis_enabled,redis_timeout"]
)
def test_cistern_ignore_variables_suppresses_unknown_variable_errors(name, ignored):
    assert validate(name, cistern_ignore_variables=ignored) == []


@pytest.mark.parametrize(
    ("variables", "errors"),
    [
        ({"cistern_firewall": "yes", "cistern_monitoring": None, "cistern_other": UNEVALUABLE}, []),
        ({"cistern_firewal": True}, [Message("VAR_UNKNOWN", "cistern_firewal", "cistern_firewall")]),
        ({"cistern_firewall": "ture"}, [Message("VAR_WRONG_TYPE", "cistern_firewall", "ture")]),
        ({"cistern_ignore_variables": {"a": 1}}, [Message("VAR_WRONG_TYPE", "cistern_ignore_variables")]),
    ],
)
def test_validates_the_variables_that_all_roles_share(variables, errors):
    assert resolve_host_variables("redis", "a", {"a": variables}).inventory.find_global_variable_errors() == errors
