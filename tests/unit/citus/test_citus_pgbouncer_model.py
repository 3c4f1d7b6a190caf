"""The PgBouncer model and the validation of its variables."""

import local_role
import pytest
from messages import extract_error_code
from ansible_collections.cistern.core.plugins.plugin_utils.citus import pgbouncer, schema
from ansible_collections.cistern.core.plugins.plugin_utils.citus.node import PREFIXES, Node
from ansible_collections.cistern.core.plugins.plugin_utils.host import claims
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus import SPECS

NODES = [
    {"host": "db1", "address": "10.0.0.1", "port": 5432, "state": "present", "is_coordinator": True},
    {"host": "db2", "address": "10.0.0.2", "port": 5432, "state": "present", "is_coordinator": False},
]
CHECK = {"nodes": NODES, "roles": ["chat_app", "chat_app_b"], "names": [], "claims": {}, "ha": False}
ENABLED = {"citus_pgbouncer": True, "citus_client_networks": ["10.1.0.0/16"]}
UNIT = "cistern-pgbouncer-citus.service"


def resolve(host, **play):
    hosts = {"db1": {}, "db2": {}}
    results = {name: {"__citus_check": CHECK} for name in hosts}
    play = {"citus_password": "application password", "citus_ca_dir": "/nonexistent", **play}
    return local_role.resolve_host_variables("citus", host, hosts, {"citus": [*hosts]}, results, **play)


def make_node(**values):
    return Node("db1", True, ("10.0.0.1", 22), {**ENABLED, **values}, {}, {})


@pytest.mark.parametrize(("host", "play"), [("db2", ENABLED), ("db1", {})])
def test_pgbouncer_is_removed_if_it_is_disabled_or_the_node_is_a_worker(host, play):
    request, args = (SPECS[part](resolve(host, **play)) for part in ("observation", "pgbouncer"))
    assert "pgbouncer" not in request and request["needs_changes"]["node"]["pgbouncer"] == UNIT
    assert args["units"] == [{"name": UNIT, "absent": True}] and all(file["absent"] for file in args["files"])


def test_pgbouncer_unit_replaces_the_packaged_unit_and_reloads_when_the_certificate_changes():
    variables = resolve("db1", **ENABLED)
    args = SPECS["observation"](variables)["pgbouncer"]
    default, own = args["units"]
    assert default == {"name": "pgbouncer.service", "absent": True}
    assert "/etc/ssl/cistern-citus/node.crt" in own["reloads"]
    public = {name: variables[name] for name in variables if name.startswith(PREFIXES)}
    config, _hba, _script, unit = (local_role.render_file("citus", public, file)["content"] for file in args["files"])
    assert "default_pool_size = 100\n" in config and "\nUser=postgres\n" in unit


def test_pgbouncer_port_is_included_in_the_port_conflict_check():
    claimed = claims.list_required_citus_resources([make_node()], schema.load_role_argument_spec())["db1"]
    assert [each["port"] for each in claimed["ports"]] == [5432, 6432] and UNIT in claimed["ours"]


@pytest.mark.parametrize(
    ("values", "codes"),
    [
        ({"citus_hba": [{"user": "chat_app", "address": "10.2.0.0/16"}, {"user": "other", "method": "cert"}]}, []),
        ({"citus_hba": [{"user": "all", "method": "reject"}]}, ["CITUS_PGBOUNCER_HBA_CONFLICT"]),
        ({"citus_port": 6432}, ["CITUS_PORT_DUPLICATE"]),
        ({"citus_port": 6432, "citus_pgbouncer": False}, []),
        ({"citus_client_networks": []}, ["VAR_EMPTY"]),
        ({"citus_database": "pgbouncer"}, ["CITUS_NAME_RESERVED"]),
    ],
)
def test_rejects_citus_variables_that_are_incompatible_with_pgbouncer(values, codes):
    errors = pgbouncer.validate_variables(make_node(**values), schema.load_role_argument_spec())
    assert [*map(extract_error_code, errors)] == codes
