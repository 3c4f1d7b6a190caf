"""The PgBouncer model and the validation of its variables."""

import citus_specs
import local_role
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import claims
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
    config, _hba, _script, unit = (citus_specs.render(variables, [file]) for file in args["files"])
    assert "default_pool_size = 100\n" in config and "\nUser=postgres\n" in unit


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
