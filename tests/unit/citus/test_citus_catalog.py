"""citus_users and citus_extensions: validation, rendered files and module arguments."""

import citus_specs
import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import catalog as host_catalog
from ansible_collections.cistern.core.plugins.module_utils.citus import scram
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.drift import detect_catalog_drift
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from messages import extract_codes

PASSWORD = "a secret of some length"
USER = {"name": "reader", "password": PASSWORD}
CHECK = citus_specs.dump_check([citus_specs.build_member("db1", True, address="10.0.0.1")])


def validate(**values):
    errors = citus_specs.list_errors(citus_specs.build_cluster({"db1": values}))
    assert PASSWORD not in str(errors)
    return extract_codes(errors)


def resolve(observed=None, **play):
    results = {"db1": {"__citus_check": CHECK, "__citus_validated": CHECK, "__citus_observed": observed or {}}}
    play = {**citus_specs.NAMES, "citus_password": "application password", "citus_ca_dir": "/nonexistent", **play}
    return local_role.resolve_host_variables("citus", "db1", {"db1": {}}, {"citus": ["db1"]}, results, **play)


@pytest.mark.parametrize(
    ("users", "codes"),
    [
        ([USER, {"name": "former", "state": "absent"}], []),
        *(
            ([{**USER, "name": name}], ["CITUS_NAME_RESERVED"])
            for name in ("postgres", "all", "chat_app", "chat_app_b", "pg_monitor", "cistern-exporter")
        ),
        ([{**USER, "name": "a,b"}], ["VAR_INVALID_FORMAT"]),
        ([USER, USER], ["CITUS_NAME_DUPLICATE"]),
        ([{"name": "reader"}], ["VAR_MISSING_KEY"]),
        ([{**USER, "password": "short"}], ["VAR_PASSWORD_TOO_SHORT"]),
        ([{**USER, "password": "replace-this-example"}], ["VAR_PASSWORD_PUBLISHED"]),
        ([{**USER, "access": "admin"}], ["VAR_INVALID_CHOICE"]),
        ([{**USER, "networks": ["10.0.0.1"]}], ["VAR_INVALID_NETWORK"]),
        ([PASSWORD], ["VAR_WRONG_TYPE"]),
    ],
)
def test_validates_the_citus_users_variable(users, codes):
    assert validate(citus_users=users) == codes


@pytest.mark.parametrize(
    ("extension", "libraries", "codes"),
    [
        ({"name": "uuid-ossp"}, "citus", []),
        ({"name": "hll", "package": "postgresql-{postgresql}-hll"}, "citus", []),
        ({"name": "hll", "package": "hll=1"}, "citus", ["VAR_INVALID_FORMAT"]),
        ({"name": "citus"}, "citus", ["CITUS_NAME_RESERVED"]),
        ({"name": "pg_cron"}, "citus", ["CITUS_EXTENSION_NOT_PRELOADED"]),
        ({"name": "pg_cron"}, "citus, pg_cron", []),
        ({"name": "pg_cron"}, ["citus", "pg_cron"], []),
    ],
)
def test_validates_the_citus_extensions_variable(extension, libraries, codes):
    assert validate(citus_extensions=[extension], citus_config={"shared_preload_libraries": libraries}) == codes


def test_pg_hba_admits_declared_users_from_their_networks_and_from_other_citus_nodes():
    users = [USER, {**USER, "name": "writer", "networks": ["10.1.0.0/16"]}, {"name": "former", "state": "absent"}]
    variables = resolve(citus_users=users, citus_client_networks=["192.0.2.0/24"])
    files = [file for file in citus_specs.derive("server", variables)["files"] if "/pg_" in file["path"]]
    text = "".join(citus_specs.render(variables, [file]) for file in files)
    assert [" ".join(line.split()) for line in text.splitlines() if "writer" in line] == [
        "hostssl chat postgres,chat_app,chat_app_b,cistern-data,cistern-data_b,reader,writer 10.0.0.1/32 "
        "cert map=citus",
        "hostssl chat writer 10.1.0.0/16 scram-sha-256",
        "local chat writer scram-sha-256",
        "citus citus-node writer",
    ]
    assert "reader   192.0.2.0/24" in text and "former" not in text and PASSWORD not in text


def test_ansible_tasks_receive_user_passwords_as_scram_hashes():
    hashes = citus_specs.derive("password_hashes", resolve(citus_users=[USER]))
    assert scram.password_matches_scram_hash(PASSWORD, hashes["reader"])


def test_all_users_extensions_and_grants_are_planned_if_the_database_does_not_exist_yet(tmp_path):
    declared = {"citus_users": [USER], "citus_extensions": [{"name": "pg_trgm"}]}
    request = citus_specs.derive("observation", resolve(**declared))["catalog"]
    report = records.dump(
        detect_catalog_drift(records.load(host_catalog.CatalogSpec, {**request, "socket_dir": str(tmp_path)}))
    )
    *roles, user, extension, grants = citus_specs.derive("catalog", resolve({"catalog": report}, **declared))["steps"]
    assert len(roles) == 2 and USER["name"] in user and "pg_trgm" in extension and "grant" in grants


def test_no_user_or_extension_task_runs_if_the_inventory_declares_none():
    plan = citus_specs.derive("catalog", resolve())
    assert plan["steps"] == [] and "cistern-read" not in str(plan["grant_statements"])


def test_installs_the_package_of_an_extension_without_upgrading_the_server():
    names = ("postgresql-17", "postgresql-17-citus-13.4", "python3-psycopg2", "python3-cryptography")
    names += ("openssl", "logrotate", "ca-certificates", "iproute2")
    packages = {name: Package("1", hold=True) for name in names}
    report = citus_specs.dump_observation({}, Facts("Debian", "bookworm", packages=packages))
    extensions = [{"name": "hll", "package": "postgresql-{postgresql}-hll"}]
    plan = citus_specs.derive("packages", resolve(report, citus_extensions=extensions))
    assert plan["install"] == ["postgresql-17-hll"] and not plan["is_server_missing"]


@pytest.mark.parametrize(("locale", "packages"), [("C.UTF-8", []), ("en_US.UTF-8", ["locales-all"])])
def test_installs_locales_only_if_the_database_needs_them(locale, packages):
    request = citus_specs.derive("observation", resolve(citus_locale=locale))
    assert request["node"]["packages"] == packages
    assert [name for name in request["citus_facts"]["packages"] if "locale" in name] == packages


@pytest.mark.parametrize(
    ("policy", "loaded", "created"),
    [
        ("rolling", ["citus"], ["pg_cron", "pg_trgm"]),
        ("report", ["citus"], ["pg_trgm"]),
        ("report", ["citus", "pg_cron"], ["pg_cron", "pg_trgm"]),
        ("report", None, ["pg_cron", "pg_trgm"]),
    ],
)
def test_extension_is_not_created_before_a_postponed_restart_loads_its_library(policy, loaded, created):
    report = {"differs": True, "changes": {"extensions": ["pg_cron", "pg_trgm"]}, "libraries": loaded}
    declared = {
        "citus_extensions": [{"name": "pg_cron"}, {"name": "pg_trgm"}],
        "citus_config": {"shared_preload_libraries": ["citus", "pg_cron"]},
        "citus_restart_policy": policy,
    }
    assert citus_specs.derive("catalog", resolve({"catalog": report}, **declared))["changes"]["extensions"] == created
