"""The PgBouncer model and the validation of its variables."""

import citus_specs
import local_role
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import claims, pgbouncer_access, pgbouncer_config
from ansible_collections.cistern.core.plugins.plugin_utils.citus.inventory import validate_inventory
from ansible_collections.cistern.core.plugins.plugin_utils.citus.variables import validate_variables
from messages import extract_error_code

CHECK = citus_specs.dump_check([citus_specs.build_member("db1", True), citus_specs.build_member("db2")])
ENABLED = {"citus_pgbouncer": True, "citus_client_networks": ["10.1.0.0/16"]}
UNIT = "cistern-pgbouncer-citus.service"


def resolve(host, **play):
    hosts = {"db1": {}, "db2": {}}
    results = {name: {"__citus_check": CHECK} for name in hosts}
    play = {"citus_password": "application password", "citus_ca_dir": "/nonexistent", **play}
    return local_role.resolve_host_variables(
        "citus", host, hosts, {"citus": [*hosts], "citus_coordinator": ["db1"]}, results, **play
    )


def make_node(**values):
    return citus_specs.build_node("db1", **{**ENABLED, **values})


@pytest.mark.parametrize(("host", "play"), [("db2", ENABLED), ("db1", {})])
def test_pgbouncer_is_removed_if_it_is_disabled_or_the_node_is_a_worker(host, play):
    request, args = (citus_specs.derive(part, resolve(host, **play)) for part in ("observation", "pgbouncer"))
    assert not request["pgbouncer"] and request["needs_changes"]["node"]["unwanted_pgbouncer_unit"] == UNIT
    assert [(unit["name"], unit["absent"]) for unit in args["units"]] == [(UNIT, True)]
    assert all(file["absent"] for file in args["files"])


def test_pgbouncer_unit_replaces_the_packaged_unit_and_reloads_when_the_certificate_changes():
    variables = resolve("db1", **ENABLED)
    args = citus_specs.derive("observation", variables)["pgbouncer"]
    default, own = args["units"]
    assert (default["name"], default["absent"]) == ("pgbouncer.service", True)
    assert "/etc/ssl/cistern-citus/node.crt" in own["reloads"]
    config, _hba, _script, unit, _checker = (citus_specs.render(variables, [file]) for file in args["files"])
    assert (
        "default_pool_size = 100\n" in config and "max_db_connections = 105\n" in config and "\nUser=postgres\n" in unit
    )


def render_files(config):
    variables = resolve("db1", **ENABLED, citus_pgbouncer_config=config)
    return [citus_specs.render(variables, [file]) for file in citus_specs.derive("pgbouncer", variables)["files"]]


def test_pgbouncer_settings_are_passed_on_and_change_the_unit_only_if_a_reload_ignores_them():
    given = {"ignore_startup_parameters": ["options", "geqo"], "log_stats": True, "max_client_conn": None}
    config, _hba, _script, unit, _checker = render_files(given)
    assert "\nignore_startup_parameters = options,geqo,\n" in config and "\nlog_stats = 1\n" in config
    assert "\nmax_client_conn" not in config
    assert unit in render_files({}) and unit not in render_files({"track_extra_parameters": "search_path"})


@pytest.mark.parametrize(
    ("config", "code"),
    [
        ({"listen_port": 1}, "CITUS_SETTING_MANAGED"),
        ({"auth_type": "trust"}, "CITUS_SETTING_MANAGED"),
        ({"client_tls_sslmode": None}, "CITUS_SETTING_MANAGED"),
        ({"%include /etc/passwd": ""}, "CITUS_SETTING_NAME_INVALID"),
        ({"verbose": "0\nauth_type = trust"}, "CITUS_SETTING_VALUE_INVALID"),
        ({"verbose": ["0\rauth_type = trust"]}, "CITUS_SETTING_VALUE_INVALID"),
        ({"users": {"app": "pool_mode=statement"}}, "CITUS_SETTING_VALUE_INVALID"),
    ],
)
def test_rejects_managed_and_malformed_pgbouncer_settings(config, code):
    node = make_node(citus_pgbouncer_config=config)
    assert [error.code for error in pgbouncer_config.validate_config(node.declared)] == [code]
    assert node.pgbouncer.settings == make_node().pgbouncer.settings


def test_pgbouncer_port_is_included_in_the_port_conflict_check():
    claimed = claims.build_claims([make_node()])["db1"]
    assert [each.port for each in claimed.ports] == [5432, 6432] and UNIT in claimed.managed_units


@pytest.mark.parametrize(
    ("values", "codes"),
    [
        (
            {
                "citus_hba": [
                    {"user": "chat_app", "address": "10.2.0.0/16"},
                    {"user": "other", "method": "cert", "address": "10.2.0.0/16"},
                ]
            },
            [],
        ),
        (
            {"citus_hba": [{"user": "all", "method": "reject", "address": "10.2.0.0/16"}]},
            ["CITUS_PGBOUNCER_HBA_CONFLICT"],
        ),
        ({"citus_port": 6432}, ["CITUS_PORT_DUPLICATE"]),
        ({"citus_port": 6432, "citus_pgbouncer": False}, []),
        ({"citus_client_networks": []}, ["VAR_EMPTY"]),
        ({"citus_database": "pgbouncer"}, ["CITUS_NAME_RESERVED"]),
    ],
)
def test_rejects_citus_variables_that_are_incompatible_with_pgbouncer(values, codes):
    errors = validate_variables(make_node(**values))
    assert [*map(extract_error_code, errors)] == codes


RULE = {"user": "ops", "address": "10.2.0.0/16"}
USER = {"name": "ops", "password": "password of the operators", "networks": ["10.2.0.0/16"]}


@pytest.mark.parametrize(
    ("values", "severities"),
    [
        ({"citus_users": [USER]}, []),
        ({"citus_hba": [{**RULE, "user": "chat_app"}]}, []),
        ({"citus_hba": [RULE]}, ["critical"]),
        ({"citus_hba": [RULE, {"user": "ops", "type": "local"}]}, []),
        ({"citus_hba": [{**RULE, "address": "10.3.0.0/16"}]}, []),
        ({"citus_hba": [{**RULE, "address": "app.example"}]}, ["warning"]),
        ({"citus_hba": [{**RULE, "method": "cert"}]}, ["warning"]),
        ({"citus_users": [USER], "citus_hba": [{**RULE, "user": "+staff", "method": "reject"}]}, ["critical"]),
    ],
)
def test_reports_roles_that_pgbouncer_would_lock_out_of_the_proxy(values, severities):
    found = pgbouncer_access.find_roles_excluded_from_proxies(make_node(**values), {"app1": "10.2.0.1"})
    assert [each.severity for each in found] == severities


def test_pgbouncer_port_admits_the_networks_of_all_its_roles():
    assert pgbouncer_access.list_networks(make_node(citus_users=[USER])) == ["10.2.0.0/16", "10.1.0.0/16"]


@pytest.mark.parametrize(
    ("variables", "is_refused"),
    [
        ({"citus_max_client_connections": 1}, False),
        ({"citus_config": {"citus.max_client_connections": 30}}, False),
        ({"citus_pgbouncer_pool_size": 105, "citus_pgbouncer_config": {"reserve_pool_size": 50}}, False),
        ({"citus_pgbouncer_pool_size": 106}, True),
        ({"citus_pgbouncer_pool_size": 80, "citus_config": {"citus.max_client_connections": 80}}, True),
        ({"citus_pgbouncer_config": {"max_db_connections": 106}}, True),
        ({"citus_pgbouncer_config": {"max_db_connections": None}}, True),
    ],
)
def test_pools_must_leave_room_for_other_sessions(variables, is_refused):
    cluster = citus_specs.build_cluster({"db1": citus_specs.VARIABLES | ENABLED | variables})
    codes = [finding.code for finding in validate_inventory(cluster) if finding.is_critical]
    assert codes == ["CITUS_PGBOUNCER_POOL_TOO_LARGE"] * is_refused
