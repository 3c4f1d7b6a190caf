"""The login in the database URLs, and the file with the owner's URLs for migrations."""

import json
import os

import dotenv
import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import env_file
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.spec import Services
from ansible_collections.cistern.core.plugins.plugin_utils.citus.result import CitusCheck
from local_host import ModuleFailed, run_module
from messages import Message, raises
from psycopg.conninfo import conninfo_to_dict

PASSWORD = "the owner's sixteen letters"
COORDINATOR = {"host": "db1", "address": "10.0.0.1", "port": 5432, "state": "present", "is_coordinator": True}
COORDINATOR |= {"group": None}
WORKER = {**COORDINATOR, "host": "db2", "address": "10.0.0.2", "is_coordinator": False}
ROLES = ["chat_app", "chat_app_b"]
CLUSTER = {"coordinator": COORDINATOR, "nodes": [COORDINATOR, WORKER], "database": "chat", "ha": False}
CLUSTER |= {"role": ROLES[0], "roles": ROLES}
DATA_URL = "postgresql://cistern-data:new-secret@10.0.0.1/chat"


def build(role="", cluster=(), **variables):
    users = [{"name": "importer", "password": "the importer's password", "access": "read_write"}]
    hosts = {
        "app1": {"ansible_host": "10.0.0.9", **variables},
        "db1": {"ansible_host": "10.0.0.1", "citus_password": PASSWORD, "citus_users": users},
        "db2": {"ansible_host": "10.0.0.2"},
    }
    services = Services(citus=records.load(CitusCheck, CLUSTER | dict(cluster)), database_role=role)
    return env_file.build_env_file(local_role.resolve_host_variables("app_env", "app1", hosts), services)


def parse_urls(file):
    return [conninfo_to_dict(urls["DATABASE_URL"]) for urls in (file.values, file.migration_urls)]


@pytest.mark.parametrize(("role", "user"), [("chat_app", "cistern-data"), ("chat_app_b", "cistern-data_b")])
def test_application_gets_the_data_login_and_migrations_get_the_owner(role, user):
    application, migration = parse_urls(build(role))
    assert application["user"] == user and len(application["password"]) == 40 and application["password"] != PASSWORD
    assert (migration["user"], migration["password"]) == (role, PASSWORD)
    assert migration["sslrootcert"] == "/etc/cistern-migrate/srv/app/citus-ca.crt"


@pytest.mark.parametrize(
    ("selected", "login"),
    [("chat_app", ("chat_app_b", PASSWORD)), ("importer", ("importer", "the importer's password"))],
)
def test_one_variable_selects_another_login(selected, login):
    application, _migration = parse_urls(build("chat_app_b", app_env_database_user=selected))
    assert (application["user"], application["password"]) == login


def test_rejects_an_unknown_login():
    with raises(env_file.InvalidVariables, "VAR_INVALID_CHOICE", "cistern-data", "chat_app", "importer"):
        build(app_env_database_user="postgres")


def test_migrations_bypass_pgbouncer():
    assert [url["port"] for url in parse_urls(build(cluster={"pgbouncer_ports": {"db1": 6432}}))] == ["6432", "5432"]


def test_host_without_a_migration_owner_gets_no_owner_login():
    assert build(app_env_migration_owner="").migration_urls == {}


def test_application_on_the_coordinator_uses_its_socket():
    file = build(ansible_host="10.0.0.1")
    assert file.ca == "" and [url["host"] for url in parse_urls(file)] == ["/var/run/postgresql"] * 2


@pytest.mark.parametrize(("machine", "has_ha"), [("10.0.0.2", False), ("10.0.0.1", True)])
def test_rejects_an_application_that_would_need_a_node_certificate(machine, has_ha):
    with raises(env_file.InvalidVariables, "APP_ON_DATABASE_HOST", "ansible_host", "app1"):
        build(cluster={"ha": has_ha}, ansible_host=machine)


def describe(directory, old, **login):
    (path := directory / ".env").touch(0o600)
    path.write_text(f"URL={old}\n")
    login = {"is_default": True, "is_missing": False, "migration_files": [], "limits": {}, **login}
    login |= {"keys": ["URL"], "owner_roles": ROLES, "data_roles": ["cistern-data", "cistern-data_b"]}
    return {"path": str(path), "assignments": f"URL='{DATA_URL}'", "files": [], "database_login": login}


@pytest.mark.parametrize("user", ["chat_app:old-secret@", "chat_app_b:old-secret@", "shop:old-secret@", ""])
def test_default_replaces_no_url_of_another_user_and_names_both_choices(tmp_path, user):
    old = f"'postgresql://{user}10.0.0.1/chat'"
    options = describe(tmp_path, old)
    for check in (True, False):
        with pytest.raises(ModuleFailed) as failure:
            run_module("env_file", options, check)
        choices = (f"app_env_database_user: {name}" for name in ("cistern-data", "chat_app"))
        assert str(failure.value) == Message("APP_ENV_DATABASE_USER_REQUIRED", *choices)
        assert "secret" not in json.dumps(failure.value.result)
    assert not run_module("env_file", {**options, "frozen": ["URL"]})["changed"]
    run_module("env_file", describe(tmp_path, old, is_default=False))
    assert dotenv.dotenv_values(tmp_path / ".env") == {"URL": DATA_URL}


@pytest.mark.parametrize(
    ("limits", "named"), [({"cistern-data": ["all rows of notes"]}, "all rows of notes"), (None, "could not be read")]
)
def test_switch_stops_with_everything_that_the_application_would_lose(tmp_path, limits, named):
    for is_default, code in ((True, "APP_ENV_DATABASE_USER_REQUIRED"), (False, "APP_ENV_LOGIN_LOSES_ACCESS")):
        options = describe(tmp_path, "postgresql://chat_app_b:x@10.0.0.1/chat", is_default=is_default, limits=limits)
        with raises(ModuleFailed, code, named, "temporary tables"):
            run_module("env_file", options | {"host": "app1"})
    assert run_module("env_file", options | {"host": "app1", "confirm": ["app1"]})["changed"]
    assert run_module("env_file", describe(tmp_path, "postgresql://cistern-data_b:x@10.0.0.1/chat", limits=limits))


@pytest.mark.parametrize("old", ["postgresql://cistern-data_b:old-secret@10.0.0.1/chat", "changeme", ""])
def test_default_replaces_its_own_login_and_placeholders(tmp_path, old):
    assert run_module("env_file", describe(tmp_path, old))["needs_restart"]


def test_file_gets_no_login_that_the_cluster_lacks(tmp_path):
    with raises(ModuleFailed, "CITUS_ROLE_MISSING", "cistern.core.citus"):
        run_module("env_file", describe(tmp_path, "", is_missing=True))


@pytest.mark.root
def test_migration_file_is_private_and_restarts_no_application(tmp_path):
    path = tmp_path / "migrate/.env"
    file = {"path": str(path), "owner": "root", "group": "root", "mode": "0400", "secret_content": "URL=owner-secret"}
    options = describe(tmp_path, f"'{DATA_URL}'", migration_files=[file])
    assert not run_module("env_file", {**options, "frozen": ["URL"]})["changed"]
    result = run_module("env_file", options)
    assert result["changed"] and not result["needs_restart"] and "owner-secret" not in json.dumps(result)
    assert path.read_text() == "URL=owner-secret" and os.stat(path).st_mode & 0o777 == 0o400
    assert not run_module("env_file", options)["changed"]
    options["database_login"]["migration_files"] = [{**file, "owner": "nobody"}]
    with raises(ModuleFailed, "APP_ENV_MIGRATION_OWNER_SHARED", "nobody"):
        run_module("env_file", {**options, "owner": "nobody"})


@pytest.mark.root
def test_missing_migration_owner_is_named_before_any_change(tmp_path):
    file = {"path": f"{tmp_path}/owner.env", "owner": "absent", "group": "root", "mode": "0400", "secret_content": "x"}
    with raises(ModuleFailed, "APP_ENV_OWNER_MISSING", "absent", "app_env_migration_owner"):
        run_module("env_file", describe(tmp_path, "", migration_files=[file]))
    assert (tmp_path / ".env").read_text() == "URL=\n"
