"""Validation and release naming of the example application."""

import local_role
import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.model.app_example import SPECS
from ansible_collections.cistern.core.plugins.plugin_utils.model.base import build_release_file_specs
from messages import Message

GROUPS = {"redis": ["cache1"], "citus_coordinator": ["db1"]}
VALID = {"app_example": "yes", "app_env_owner": "chat", "app_env": {"SESSION_KEY": "sixteen letters."}}


def errors(names, hosts, groups):
    hosts = {"db1": {}, **hosts}
    return SPECS["errors"](local_role.resolve_host_variables("app_example", names[0], hosts, {**groups, "app": names}))


@pytest.mark.parametrize(
    ("own", "error"),
    [
        ({}, None),
        ({"app_env_owner": None}, Message("APP_EXAMPLE_ROOT_OWNER", "app_env_owner")),
        ({"app_env_owner": "root"}, Message("APP_EXAMPLE_ROOT_OWNER", "app_env_owner")),
        ({"app_env_path": "/srv/chat.env"}, Message("APP_EXAMPLE_ENV_MISNAMED", "app_env_path", "/.env")),
        ({"app_env_path": "/srv/../home/chat/.env"}, Message("APP_EXAMPLE_ENV_OUTSIDE_SANDBOX", "app_env_path")),
        ({"app_env": {}}, Message("APP_SESSION_KEY_TOO_SHORT", "SESSION_KEY", "app_env", 16)),
        ({"app_env": ["SESSION_KEY"]}, Message("APP_SESSION_KEY_TOO_SHORT", "SESSION_KEY", "app_env", 16)),
        ({"app_example_port": "http"}, Message("VAR_OUT_OF_RANGE", "app_example_port", [1, 65535], "http")),
        ({"app_example_port": 0}, Message("VAR_OUT_OF_RANGE", "app_example_port", [1, 65535], 0)),
        ({"app_example_prot": 80}, Message("VAR_UNKNOWN", ["app_example_prot", "app_example_port"])),
    ],
)
def test_example_app_error_shared_by_all_hosts_is_reported_once(own, error):
    found = errors(["app1", "app2"], dict.fromkeys(("app1", "app2"), {**VALID, **own}), GROUPS)
    if error is None:
        assert found == []
    else:
        [text] = found
        assert text == error and text.endswith(" [app1, app2]")


def test_example_app_requires_redis_and_citus_hosts():
    assert errors(["app1"], {"app1": VALID}, {}) == [
        Message("APP_GROUP_EMPTY", "redis"),
        Message("APP_GROUP_EMPTY", "citus_coordinator"),
    ]


def test_example_app_validation_ignores_hosts_that_do_not_run_the_app():
    assert errors(["app1", "app2"], {"app1": VALID, "app2": {"app_example": "no"}}, GROUPS) == []


def test_example_app_rejects_pgbouncer_in_transaction_pooling_mode():
    coordinator = {"citus_pgbouncer": True, "citus_pgbouncer_pool_mode": "transaction"}
    [text] = errors(["app1"], {"app1": VALID, "db1": coordinator}, GROUPS)
    assert "[APP_EXAMPLE_POOL_MODE]" in text


def test_rejects_two_example_apps_on_one_machine():
    here = {**VALID, "ansible_host": "192.0.2.1"}
    [text] = errors(["app1", "app2", "app3"], {"app1": here, "app2": here, "app3": VALID}, GROUPS)
    assert text == Message("APP_EXAMPLE_SHARED_MACHINE", "app_example") and text.endswith(" [app1, app2]")


def test_app_release_directory_gets_a_new_name_when_a_source_file_changes(tmp_path):
    (tmp_path / "app/__pycache__").mkdir(parents=True)
    (tmp_path / "app/main.py").write_text("one")
    (tmp_path / "app/__pycache__/main.pyc").write_bytes(b"\xff")
    (tmp_path / "lock").write_text("two")
    sources = [f"{tmp_path}/app", f"{tmp_path}/lock"]
    found = build_release_file_specs("/opt/x", sources)
    assert [each["path"] for each in found["files"]] == [f"{found['path']}/app/main.py", f"{found['path']}/lock"]
    assert build_release_file_specs("/opt/x", sources) == found and found["path"].startswith("/opt/x/")
    (tmp_path / "lock").write_text("three")
    assert build_release_file_specs("/opt/x", sources)["path"] != found["path"]
