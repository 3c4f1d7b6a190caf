"""The app_env playbook and role, run on this machine."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import chat_policy
import dotenv
import pytest
import yaml
from issued_certificates import create_authority
from local_deployment import Deployment
from messages import Message, extract_codes, extract_messages
from pydantic_settings import BaseSettings

ROOT = Path(__file__).resolve().parents[3]
URL = "redis://default:it%27s%20a%20%24ecret%20%7B%7B@127.99.0.1:6479/0"


def play(directory, groups, *options, name="playbooks/app_env"):
    """Run the playbook on this machine, with an inventory of these groups."""
    (directory / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": groups}}), encoding="utf-8")
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", directory / "hosts.yml", "-c", "local"]
    command += ["-e", f"ansible_python_interpreter='{sys.executable}' ansible_become=false"]
    command += ["-e", f"__app_env_records={directory}/records", *options]
    environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1"}
    command.append(ROOT / f"{name}.yml")
    process = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    return process.returncode, process.stdout + process.stderr


def groups(directory, **own):
    account = {
        "app_env_owner": directory.owner(),
        "app_env_group": directory.group(),
        "app_env_path": f"{directory}/srv/.env",
        "app_env_migration_owner": "",
    }
    server = {
        "redis_deployment": "cache",
        "redis_password": "it's a $ecret {{ '{{' }}",
        "redis_bind": ["127.99.0.1"],
        "redis_port": 6479,
        **chat_policy.VARIABLES,
    }
    return {
        "app": {"hosts": {"app1": {"ansible_host": "127.99.0.1", **account, **own}}},
        "redis": {"children": {"cache": {"hosts": {"redis1": {"ansible_host": "127.99.0.1", **server}}}}},
    }


def test_app_env_playbook_is_idempotent_and_prints_no_secrets(tmp_path):
    wanted, path = groups(tmp_path, app_env={"TOKEN": "to ken"}), tmp_path / "srv/.env"
    code, output = play(tmp_path, wanted, "--check", "--diff")
    assert code == 0 and "changed=1" in output and not path.exists(), output
    code, output = play(tmp_path, wanted, "--diff", "-vvv")
    assert code == 0 and "changed=1" in output, output
    assert "a $ecret" not in output and "to ken" not in output
    assert path.stat().st_mode & 0o7777 == 0o600
    policy = path.with_name("cache-policy.json")
    assert policy.stat().st_mode & 0o7777 == 0o640 and policy.owner() == path.owner()
    assert json.loads(policy.read_text(encoding="utf-8"))["families"]["message"]["ttl"] == 300
    found = dotenv.dotenv_values(path)
    assert found["REDIS_PASSWORD"] == "it's a $ecret {{" and found["TOKEN"] == "to ken"
    assert found["REDIS_URL"] == URL and found["CACHE_DEFAULT_TTL"] == "3600"
    code, output = play(tmp_path, wanted, "--diff")
    assert code == 0 and "changed=0" in output, output


def test_env_file_gets_only_a_password_that_the_server_accepts(tmp_path, network):
    server = Deployment(network).converge().instances[0]
    inventory, path = groups(tmp_path, ansible_host=server.address), tmp_path / "srv/.env"
    own = inventory["redis"]["children"]["cache"]["hosts"]["redis1"]
    own |= {"ansible_host": server.address, "redis_bind": [server.address], "redis_port": server.port}
    code, output = play(tmp_path, inventory, "--check", "-e", "cistern_confirm=app1")
    assert code != 0 and "APP_ENV_PASSWORD_REJECTED" in extract_codes(output), output
    server.call("ACL SETUSER", "default", ">it's a $ecret {{")
    code, output = play(tmp_path, inventory)
    assert code == 0, output
    before = path.read_text()
    server.service.stop()
    own["redis_password"] = "the password of another vault"
    code, output = play(tmp_path, inventory)
    assert code != 0 and "APP_ENV_PASSWORD_UNTESTED" in extract_codes(output) and path.read_text() == before, output


class GuideSettings(BaseSettings):
    """The setup guide's nine keys. By default, pydantic-settings rejects a file with any other key."""

    redis_url: str
    redis_password: str
    redis_max_connections: int
    redis_retry_on_timeout: bool
    cache_enabled: bool
    cache_default_ttl: int
    cache_user_ttl: int
    cache_message_ttl: int
    cache_conversation_ttl: int


def test_app_env_playbook_updates_the_env_file_of_the_setup_guide(tmp_path):
    own = "\n# Cache settings\nREDIS_MAX_CONNECTIONS=7\nREDIS_RETRY_ON_TIMEOUT=true\nCACHE_ENABLED=false\n"
    own += "CACHE_DEFAULT_TTL=11\nCACHE_USER_TTL=12\nCACHE_MESSAGE_TTL=13\nCACHE_CONVERSATION_TTL=14"
    before, path = f"REDIS_URL=redis://localhost:6379/0\nREDIS_PASSWORD=old-password\n{own}", tmp_path / ".env"
    path.touch(0o600)
    path.write_text(before)
    omitted = dict.fromkeys(["CACHE_POLICY", *re.findall(r"\w+_TTL", own)])
    inventory = groups(tmp_path, app_env_path=str(path), app_env=omitted)
    code, output = play(tmp_path, inventory, "--diff", "-vvv", "-e", "cistern_confirm=app1")
    assert code == 0 and "APP_ENV_REPLACED" in extract_codes(output) and "+REDIS_PASSWORD=" in output, output
    assert "old-password" not in output and "ecret {{" not in output
    assert path.read_text().endswith(own) and path.with_name(".env.before-cistern").read_text() == before
    settings = GuideSettings(_env_file=path)
    assert (settings.redis_url, settings.redis_password, settings.cache_user_ttl) == (URL, "it's a $ecret {{", 12)


@pytest.mark.parametrize(("option", "number"), [("app_env_redis_database=3", "3"), ("cistern_confirm=app1", "0")])
def test_url_moves_to_another_database_only_on_request(option, number, tmp_path):
    (path := tmp_path / ".env").touch(0o600)
    path.write_text(before := f"REDIS_URL={URL.replace('127.99.0.1', 'localhost')[:-1]}3\n")
    inventory = groups(tmp_path, app_env_path=str(path))
    code, output = play(tmp_path, inventory, "--diff", "-vvv")
    assert code != 0 and "APP_ENV_DATABASE_DIFFERS" in extract_codes(output) and path.read_text() == before, output
    assert "24ecret" not in output
    code, output = play(tmp_path, inventory, "-e", option)
    assert code == 0 and dotenv.dotenv_values(path)["REDIS_URL"] == URL[:-1] + number, output


def test_database_role_of_the_existing_file_is_kept_while_postgresql_is_down(tmp_path):
    create_authority(tmp_path, "ca")
    (path := tmp_path / ".env").touch(0o600)
    path.write_text(
        "# DB=postgresql://shop:x@old\nexport DB=postgresql://shop_b:sixteen%20letters.@old/app\nDATABASE_URL=sqlite://\n"
    )
    inventory = groups(tmp_path, app_env_path=str(path), app_env_database_urls={"DB": "sqlalchemy_asyncpg"})
    node = {"ansible_host": "10.0.0.2", "citus_port": 6999, "citus_client_networks": ["10.0.0.0/24"]}
    node |= {"citus_user": "shop", "citus_password": "sixteen letters.", "citus_ca_dir": str(tmp_path)}
    citus = {"children": {"citus_coordinator": {"hosts": {"db1": node}}}}
    code, output = play(tmp_path, {"app": inventory["app"], "citus": citus})
    assert code != 0 and "APP_ENV_DATABASE_USER_REQUIRED" in extract_codes(output), output
    code, output = play(tmp_path, {"app": inventory["app"], "citus": citus}, "-e", "app_env_database_user=shop")
    assert code == 0, output
    found = dotenv.dotenv_values(path)
    assert found["DB"].startswith("postgresql+asyncpg://shop_b:sixteen") and found["DATABASE_URL"] == "sqlite://"
    assert path.with_name("citus-ca.crt").read_text().endswith((tmp_path / "ca.crt").read_text())


@pytest.mark.parametrize(("group", "error"), [("app", "APP_GROUP_EMPTY"), ("redis", "INVENTORY_GROUP_MISSING")])
def test_app_env_playbook_fails_if_an_inventory_group_is_missing(group, error, tmp_path):
    some = groups(tmp_path)
    code, output = play(tmp_path, {name: value for name, value in some.items() if name != group})
    assert code != 0 and error in extract_codes(output)


@pytest.mark.parametrize(
    ("variables", "errors"),
    [
        ({"app_example": False}, {"APP_EXAMPLE_NOT_ENABLED"}),
        (
            {"app_example": True, "app_env_owner": "root", "app_env": {"SESSION_KEY": "short"}},
            {"APP_EXAMPLE_ROOT_OWNER", "APP_SESSION_KEY_TOO_SHORT"},
        ),
    ],
)
def test_example_playbook_rejects_invalid_input_before_connecting(variables, errors, tmp_path):
    # An attempt to connect would be counted as unreachable.
    inventory = groups(tmp_path, ansible_connection="ssh", ansible_host="app.invalid", **variables)
    code, output = play(tmp_path, inventory, name="examples/app")
    assert code != 0 and errors <= set(extract_codes(output)), output
    assert not re.search(r"(changed|unreachable)=[1-9]", output)


def test_app_env_error_names_file_and_line_and_nothing_is_written(tmp_path):
    code, output = play(tmp_path, groups(tmp_path, app_env={"REDIS_URL": "x", "A": "{{ nope }}"}))
    assert code != 0 and not (tmp_path / "srv").exists()
    assert Message("APP_ENV_KEY_COMPUTED", "REDIS_URL", "app_env", "hosts.yml:") in extract_messages(output)
    assert re.search(r"^ +- \[APP_ENV_KEY_COMPUTED\]", output, re.MULTILINE), "each error needs its own line"
    assert Message("VAR_TEMPLATE_ERROR", "A", "app_env", "'nope' is undefined", "[app1]") in extract_messages(output)


def test_app_env_role_uses_play_variables_and_needs_no_app_group(tmp_path):
    inventory = groups(tmp_path)
    inventory["web"] = inventory.pop("app")
    role = {"role": "cistern.core.app_env", "vars": {"app_env": {"FROM_PLAY": "{{ inventory_hostname }}"}}}
    (tmp_path / "own.yml").write_text(yaml.safe_dump([{"hosts": "web", "gather_facts": False, "roles": [role]}]))
    code, output = play(tmp_path, inventory, name=tmp_path / "own")
    assert code == 0, output
    found = dotenv.dotenv_values(tmp_path / "srv/.env")
    assert (found["FROM_PLAY"], found["REDIS_URL"]) == ("app1", URL)


@pytest.mark.root
def test_next_run_repeats_a_failed_restart_once(tmp_path):
    restarted = tmp_path / "application/restarted"
    wanted = groups(tmp_path, app_env_restart=f"mkdir {restarted}", app_env_doctor_libraries=False)
    code, output = play(tmp_path, wanted)
    assert code != 0 and (tmp_path / "srv/.env").exists(), output
    restarted.parent.mkdir()
    code, output = play(tmp_path, wanted)
    assert code == 0 and restarted.exists(), output
    code, output = play(tmp_path, wanted)
    assert code == 0 and "changed=0" in output, output
