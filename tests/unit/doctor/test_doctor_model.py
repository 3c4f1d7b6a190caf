"""What the doctor expects on a host, given its variables."""

import local_role
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import expected
from ansible_collections.cistern.core.plugins.plugin_utils.model import doctor as model


def variables(groups=None, **own):
    return local_role.resolve_host_variables("doctor", "a", {"a": {"ansible_host": "192.0.2.1", **own}}, groups)


def test_expected_paths_and_unit_name_include_the_redis_instance_name():
    found = expected.describe_expected_redis_instance(
        variables(redis_instance="sessions", redis_port="6380", redis_password="sesame"), False
    )
    assert found["unit"] == "redis-server@sessions.service"
    assert (found["port"], found["password"]) == (6380, "sesame")
    assert "sessions" in found["conf"] and "sessions" in found["directory"] and "sessions" in found["log"]


@pytest.mark.parametrize(
    ("bind", "addresses"),
    [
        ("10.0.0.1", ["10.0.0.1"]),
        (["127.0.0.1", "10.0.0.1"], ["127.0.0.1", "10.0.0.1"]),
        (["0.0.0.0", "127.0.0.1"], ["127.0.0.1"]),
    ],
)
def test_doctor_derives_the_addresses_to_connect_to_from_the_bind_setting(bind, addresses):
    assert expected.list_connect_addresses(bind) == addresses


def test_doctor_takes_its_sentinel_connection_options_from_the_sentinel_variables():
    found = expected.describe_expected_sentinel(
        variables(redis_sentinel_bind=["::"], redis_sentinel_password="sesame"), False
    )
    assert found == {
        "unit": "redis-sentinel.service",
        "conf": "/etc/redis/sentinel.conf",
        "log": "/var/log/redis/redis-sentinel.log",
        "addresses": ["::1"],
        "port": 26379,
        "password": "sesame",
    }


def test_citus_paths_follow_the_version_and_cluster_name():
    mine = variables(postgresql_version="17", citus_cluster="main", citus_bind=["10.0.0.1"], citus_port=5433)
    assert expected.describe_expected_citus_node(mine) == {
        "unit": "postgresql@17-main.service",
        "log": "/var/log/postgresql/postgresql-17-main.log",
        "addresses": ["10.0.0.1"],
        "port": 5433,
        "database": "chat",
        "data_dir": "/var/lib/postgresql/17/main",
        "certificates": ["/etc/ssl/cistern-citus/node.crt", "/etc/ssl/cistern-citus/ca.crt"],
        "packages": ["postgresql-17", "postgresql-17-citus-13.2"],
    }


def test_doctor_probes_only_the_services_of_the_inventory_groups_that_a_host_is_in():
    def list_components(sentinels=(), **groups):
        groups = {group: ["a"] for group in groups}
        topology = {"deployments": {}, "sentinels": sentinels, "cluster": {}}
        found = expected.build_probe_options(variables(groups, redis_password="sesame"), topology)
        return [part for part in found if part != "directories"], found["directories"]

    assert list_components() == ([], ["/"])
    assert list_components(redis=True) == (["redis"], ["/var/lib/redis", "/var/log/redis"])
    assert list_components(["a"]) == (["sentinel"], ["/"])
    assert list_components(["b"], citus=True) == (["citus"], ["/var/lib/postgresql/17/citus"])
    assert list_components(app=True) == (["app"], ["/"])


def test_doctor_checks_only_the_connection_settings_in_the_application_env_file(monkeypatch):
    values = {
        "REDIS_URL": "redis://a",
        "REDIS_PASSWORD": "sesame",
        "DATABASE_URL": "postgresql://a",
        "LOG_LEVEL": "info",
    }
    calls = []

    def file(*words):
        calls.append(words)
        return {"path": "/srv/app/.env", "values": values}

    monkeypatch.setattr(expected.app_env, "build_env_file", file)
    found = expected.describe_expected_env_file(
        "a", {"a": {}}, {"deployments": {"cache": {}}, "cluster": {"nodes": []}}
    )
    assert calls == [("a", {"a": {}}, {"cache": {}}, {}, {"nodes": []})]
    assert found == {
        "path": "/srv/app/.env",
        "values": {"REDIS_URL": "redis://a"},
        "secrets": {"REDIS_PASSWORD": "sesame", "DATABASE_URL": "postgresql://a"},
    }


@pytest.mark.parametrize(("host_vars", "path"), [({}, "/srv/app/.env"), ({"app_env_path": "/opt/.env"}, "/opt/.env")])
def test_doctor_skips_comparing_env_file_values_if_the_app_variables_are_invalid(host_vars, path, monkeypatch):
    def file(*_words):
        raise expected.InvalidVariables("app_env_deployment is missing")

    monkeypatch.setattr(expected.app_env, "build_env_file", file)
    found = expected.describe_expected_env_file(
        "a", variables(**host_vars).inventory, {"deployments": {}, "cluster": {}}
    )
    assert found == {"path": path, "values": {}, "secrets": {}}


def test_inventory_hosts_with_the_same_address_and_ssh_port_count_as_one_machine():
    hostvars = {"a": {"ansible_host": "192.0.2.1"}, "b": {"ansible_host": "192.0.2.1", "ansible_port": 2222}, "c": {}}
    doctor = model.Doctor(local_role.resolve_host_variables("doctor", "a", hostvars))
    found = [doctor.describe_expected_host_services(host)["machine"] for host in hostvars]
    assert found == ["192.0.2.1 22", "192.0.2.1 2222", "c 22"]
