"""Validation and release naming in the example application's role, examples/roles/app_example."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from messages import Message, extract_messages

ROOT = Path(__file__).resolve().parents[3]
VALID = {"app_example": "yes", "app_env_owner": "chat", "app_env": {"SESSION_KEY": "sixteen letters."}}
GROUPS = {"redis": {"hosts": {"cache1": {}}}, "citus": {"hosts": {"db1": {}}}}
# {host: (its variables, its error)}
CASES = {
    "valid": ({}, None),
    "no_owner": ({"app_env_owner": None}, Message("APP_EXAMPLE_ROOT_OWNER", "app_env_owner")),
    "root": ({"app_env_owner": "root"}, Message("APP_EXAMPLE_ROOT_OWNER", "app_env_owner")),
    "misnamed": ({"app_env_path": "/srv/chat.env"}, Message("APP_EXAMPLE_ENV_MISNAMED", "app_env_path", "/.env")),
    "home": ({"app_env_path": "/srv/../home/chat/.env"}, Message("APP_EXAMPLE_ENV_OUTSIDE_SANDBOX", "app_env_path")),
    "no_key": ({"app_env": {}}, Message("APP_SESSION_KEY_TOO_SHORT", "SESSION_KEY", "app_env", 16)),
    "list": ({"app_env": ["SESSION_KEY"]}, Message("APP_SESSION_KEY_TOO_SHORT", "SESSION_KEY", "app_env", 16)),
    "text_port": ({"app_example_port": "http"}, Message("VAR_OUT_OF_RANGE", "app_example_port", [1, 65535], "http")),
    "zero_port": ({"app_example_port": 0}, Message("VAR_OUT_OF_RANGE", "app_example_port", [1, 65535], 0)),
    "misspelled": ({"app_example_prot": 80}, Message("VAR_UNKNOWN", ["app_example_prot", "app_example_port"])),
    "one": ({"ansible_host": "192.0.2.1"}, Message("APP_EXAMPLE_SHARED_MACHINE", "app_example", ["one", "two"])),
    "two": ({"ansible_host": "192.0.2.1"}, Message("APP_EXAMPLE_SHARED_MACHINE", "app_example", ["two", "one"])),
    "beside_disabled": ({"ansible_host": "192.0.2.2"}, None),
    "disabled": ({"ansible_host": "192.0.2.2", "app_example": "no", "app_env_owner": "root"}, None),
}


def play(directory, groups, playbook):
    """Run a playbook, and return its output."""
    (directory / "hosts.json").write_text(json.dumps(groups))
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", directory / "hosts.json", playbook]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    return done.stdout + done.stderr


def find_errors(directory, groups):
    """Return {host: errors} from the validation in examples/app.yml."""
    role = {"name": str(ROOT / "examples/roles/app_example"), "tasks_from": "validate", "rolespec_validate": False}
    rescue = {"ansible.builtin.debug": {"msg": "<{{ inventory_hostname }}>{{ ansible_failed_result.msg }}<end>"}}
    task = {"block": [{"ansible.builtin.import_role": role, "when": "app_example | bool"}], "rescue": [rescue]}
    (directory / "play.json").write_text(json.dumps([{"hosts": "app", "gather_facts": False, "tasks": [task]}]))
    output = play(directory, groups, directory / "play.json")
    assert "failed=0" in output and "failed=1" not in output, output
    return {
        host: extract_messages(output.partition(f"<{host}>")[2].partition("<end>")[0])[1:]
        for host in groups["app"]["hosts"]
    }


@pytest.fixture(scope="module")
def errors(tmp_path_factory):
    hosts = {name: {**VALID, **own} for name, (own, _error) in CASES.items()}
    return find_errors(tmp_path_factory.mktemp("example"), {**GROUPS, "app": {"hosts": hosts}})


@pytest.mark.parametrize("host", CASES)
def test_example_app_reports_exactly_the_error_of_a_host(errors, host):
    error = CASES[host][1]
    assert errors[host] == ([error] if error else [])


def test_example_app_requires_redis_and_citus_hosts(tmp_path):
    assert find_errors(tmp_path, {"app": {"hosts": {"app1": VALID}}}) == {
        "app1": [Message("APP_GROUP_EMPTY", "redis"), Message("APP_GROUP_EMPTY", "citus")]
    }


def test_example_app_rejects_pgbouncer_in_transaction_pooling_mode(tmp_path):
    citus = {"hosts": {"db1": {"citus_pgbouncer": True, "citus_pgbouncer_pool_mode": "transaction"}}}
    found = find_errors(tmp_path, {**GROUPS, "citus": citus, "app": {"hosts": {"app1": VALID}}})
    assert found == {"app1": [Message("APP_EXAMPLE_POOL_MODE", "db1")]}


def test_app_release_directory_gets_a_new_name_when_a_source_file_changes(tmp_path):
    shutil.copytree(ROOT / "examples", tmp_path / "examples", ignore=shutil.ignore_patterns(".*", "tests"))
    (tmp_path / "inventories/lab").mkdir(parents=True)
    shutil.copy(ROOT / "inventories/lab/chat.sql", tmp_path / "inventories/lab")
    chat, role = tmp_path / "examples/chat", tmp_path / "examples/roles/app_example"
    save = {"content": "{{ __app_example_files | to_json }}", "dest": f"{tmp_path}/files", "mode": "0600"}
    (role / "tasks/main.yml").write_text(json.dumps([{"ansible.builtin.copy": save}]))
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "app", "gather_facts": False, "roles": [str(role)]}]))

    def list_files():
        output = play(tmp_path, {"app": {"hosts": {"app1": {"ansible_connection": "local"}}}}, tmp_path / "play.json")
        assert "failed=0" in output, output
        return [Path(each["path"]) for each in json.loads((tmp_path / "files").read_text())]

    before = list_files()
    release = before[-1].parent
    sources = [path for path in chat.glob("app/**/*") if path.is_file() and path.parent.name != "__pycache__"]
    expected = {"migrate.py", "requirements.lock", "chat.sql", *(str(path.relative_to(chat)) for path in sources)}
    assert str(release.parent) == "/opt/chat" and {str(path.relative_to(release)) for path in before} == expected
    (chat / "app/__pycache__").mkdir(exist_ok=True)
    (chat / "app/__pycache__/main.pyc").write_bytes(b"\xff")
    assert list_files() == before
    (chat / "requirements.lock").write_text("three")
    assert list_files()[-1].parent != release


def test_app_playbook_leaves_out_hosts_that_do_not_enable_the_example(tmp_path):
    # Their variables are not validated, so no task of the role may evaluate them.
    unreachable = {"ansible_host": "127.0.9.1", "ansible_port": 1}
    hosts = {"other": {"ansible_host": "127.0.9.2"}, "app1": {**VALID, **unreachable}}
    redis = {"hosts": {"cache1": {"redis_password": "long-enough-for-the-check", "redis_bind": ["cache1"]}}}
    citus = {"hosts": {"db1": {"citus_password": "long-enough-for-the-check"}}}
    output = play(tmp_path, {"redis": redis, "citus": citus, "app": {"hosts": hosts}}, "examples/app.yml")
    assert "[app1]: UNREACHABLE" in output and "[other]: FAILED" not in output, output
