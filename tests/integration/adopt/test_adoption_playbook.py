"""Run playbooks/redis_adopt.yml on hosts whose modules return the recorded state of real servers."""

import base64
import json
import re

import plays
import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from local_redis import start_replica, start_sentinels, start_server
from messages import Message, extract_messages

# Ansible must not evaluate this password as a template.
PASSWORD = "{{throw-away}}#1{%of-the-tests"
USER_PASSWORD = "password-of-the-orders-user"


@pytest.fixture(scope="module")
def states(module_network):
    """The results of redis_inspect for a primary, a replica and a host with only a Sentinel, with public addresses."""
    directives = {"requirepass": PASSWORD, "masterauth": PASSWORD, "user orders": f"on >{USER_PASSWORD} ~{{#a}}* +get"}
    primary = start_server(module_network, directives, "old1")
    replica = start_replica(module_network, primary, directives | {"replica-priority": 5}, "old2")
    hosts = [primary.host, replica.host, module_network.add_host("old3")]
    start_sentinels(hosts, primary, "main", {"down-after-milliseconds": 30000})
    return {host.name: inspect(module_network, host) for host in hosts}


def inspect(network, host):
    text = base64.b64decode(host.run("redis_inspect", {"directory": "/etc/redis/"})["state"]).decode()
    text = text.replace(str(host.root), "").replace(network.prefix, "192.0.2")
    return {"state": base64.b64encode(text.encode()).decode()}


@pytest.fixture
def vault(tmp_path):
    (tmp_path / "password").write_text("throw-away")
    return ["--vault-password-file", str(tmp_path / "password")]


@pytest.fixture
def adopt(tmp_path, states):
    """Return a function that runs the playbook with options, and returns (exit status, output)."""

    def run(*options, **results):
        hosts = {}
        for name, result in (states | results).items():
            interpreter = tmp_path / name
            # The first module is ping.
            interpreter.write_text(
                f"#!/bin/sh\nif grep redis_inspect > /dev/null; then cat {interpreter}.json; else echo {{}}; fi\n"
            )
            interpreter.chmod(0o755)
            interpreter.with_suffix(".json").write_text(json.dumps(result))
            hosts[name] = {"ansible_host": f"{name}.example.net", "ansible_python_interpreter": str(interpreter)}
        variables = {"ansible_connection": "local", "ansible_become": False}
        (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": variables}}))
        target = ["-e", "cistern_target=cache", "-e", f"redis_adopt_dir={tmp_path}/new"]
        play = plays.Play(["playbooks/redis_adopt.yml", "-i", f"{tmp_path}/hosts.json", *target, *options])
        output = play.communicate(300)[0]
        return play.returncode, output

    return run


def test_writes_a_valid_inventory_with_encrypted_secrets_and_never_replaces_it(adopt, vault, tmp_path, states):
    code, output = adopt(*vault, "--diff", "-vvv")
    assert code == 0, output
    written = {path: path.read_text() for path in (tmp_path / "new").rglob("*.yml")}
    for secret in (PASSWORD, USER_PASSWORD, states["old1"]["state"][:200]):
        assert secret not in output + "".join(written.values())

    expected = {"password": PASSWORD, "user": USER_PASSWORD, "rules": "~{#a}* resetchannels -@all +get"}
    (tmp_path / "expected.json").write_text(json.dumps(expected))
    conditions = [
        "[redis_password, redis_users[0].password, redis_users[0].rules] == [want.password, want.user, want.rules]",
        "[redis_mode, redis_sentinel_master_name, redis_initial_primary] == ['sentinel', 'main', 'old1']",
        "[hostvars.old2.redis_address, hostvars.old3.redis_address] == ['192.0.2.2', '192.0.2.3']",
        "hostvars.old2.redis_host_config['replica-priority'] == 5",
        "[groups.cache, groups.redis_sentinel] == [['old1', 'old2'], ['old1', 'old2', 'old3']]",
    ]
    want = f"{{{{ lookup('file', '{tmp_path}/expected.json') | from_json }}}}"
    checks = [{"hosts": "old1", "vars": {"want": want}, "tasks": [{"assert": {"that": conditions}}]}]
    (tmp_path / "checks.json").write_text(json.dumps(checks))
    play = plays.Play(["playbooks/validate.yml", f"{tmp_path}/checks.json", "-i", f"{tmp_path}/new", *vault])
    output = play.communicate(300)[0]
    assert play.returncode == 0, output

    code, output = adopt(*vault)
    assert code and Message("ADOPT_DIRECTORY_EXISTS", tmp_path / "new") in extract_messages(output)
    assert {path: path.read_text() for path in written} == written


def test_connection_variable_may_be_a_vault_string(adopt, vault, tmp_path):
    encrypted = VaultLib().encrypt("operator", VaultSecret(b"throw-away")).decode()
    (tmp_path / "user.yml").write_text(f"ansible_user: !vault {json.dumps(encrypted)}")
    code, output = adopt(*vault, "-e", f"@{tmp_path}/user.yml")
    assert code == 0 and "ansible_user: operator" in (tmp_path / "new/hosts.yml").read_text(), output


def test_check_mode_writes_nothing(adopt, vault, tmp_path):
    code, output = adopt(*vault, "--check")
    assert code == 0 and re.search(r"write \S+/hosts\.yml", output), output
    assert not (tmp_path / "new").exists()


def test_requires_a_vault_password(adopt):
    code, output = adopt()
    assert code and Message("ADOPT_VAULT_PASSWORD_MISSING") in extract_messages(output), output


def test_reports_the_error_of_a_host_and_writes_nothing(adopt, vault, tmp_path):
    error = {"code": "ADOPT_LOGIN_FAILED", "problem": "wrong password"}
    code, output = adopt(*vault, old2={"failed": True, "msg": "[ADOPT_LOGIN_FAILED] wrong password", "error": error})
    assert code and Message("ADOPT_LOGIN_FAILED", "old2") in extract_messages(output), output
    assert not (tmp_path / "new").exists()


@pytest.mark.parametrize(
    ("directive", "value"),
    [
        # YAML ends a comment at U+2028. The padding moves the rest to a line of its own.
        ("masteruser", "x" * 137 + """ x\u2028all: {"vars":{"redis_zone":"{{lookup('pipe','>$MARKER')}}"}}\u2028#"""),
        (
            "tls-key-file-pass",
            "#jinja2:variable_start_string:'[[',variable_end_string:']]'\n[[lookup('pipe','>$MARKER')]]",
        ),
    ],
    ids=["comment", "template"],
)
def test_redis_client_cannot_run_a_command_on_the_controller(
    network, adopt, vault, tmp_path, monkeypatch, directive, value
):
    monkeypatch.setenv("MARKER", str(tmp_path / "marker"))
    server = start_server(network, name="old1")
    server.call("CONFIG SET", directive, value)
    output = adopt(*vault, "--limit", "old1", old1=inspect(network, server.host))[1]
    assert (tmp_path / "new/hosts.yml").exists(), output
    output = plays.Play(["playbooks/validate.yml", "-i", f"{tmp_path}/new", *vault]).communicate(300)[0]
    assert "Validate the Redis variables" in output and not (tmp_path / "marker").exists(), output
