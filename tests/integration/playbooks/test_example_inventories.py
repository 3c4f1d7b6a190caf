"""Each example inventory passes the syntax check and offline validation."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from example_passwords import OWN_PASSWORDS, VAULT_PASSWORD
from messages import Message, extract_messages

ROOT = Path(__file__).resolve().parents[3]
ENVIRONMENTS = sorted(path.name for path in ROOT.glob("inventories/*") if path.is_dir())
PLAYBOOKS = sorted(f"playbooks/{path.name}" for path in ROOT.glob("playbooks/*.yml"))


@pytest.fixture
def play(tmp_path):
    """Return a function that runs playbooks with the vault password. `.contacted` is true if SSH was called."""
    password, ssh, mark = tmp_path / "password", tmp_path / "ssh", tmp_path / "contacted"
    password.write_text(VAULT_PASSWORD, encoding="utf-8")
    ssh.write_text(f"#!/bin/sh\ntouch {mark}\nexit 255\n", encoding="utf-8")
    ssh.chmod(0o755)

    def run(environment, *words, keeps_passwords=False):
        command = [
            Path(sys.executable).with_name("ansible-playbook"),
            "-i",
            f"inventories/{environment}",
            "--vault-password-file",
            password,
            *([] if keeps_passwords or environment.startswith("lab") else ["-e", OWN_PASSWORDS]),
            *words,
        ]
        done = subprocess.run(
            command,
            cwd=ROOT,
            capture_output=True,
            text=True,
            check=False,
            env={**os.environ, "ANSIBLE_SSH_EXECUTABLE": str(ssh), "ANSIBLE_NOCOLOR": "1"},
        )
        done.contacted = mark.exists()
        return done

    return run


@pytest.mark.parametrize("environment", ENVIRONMENTS)
def test_playbooks_pass_the_syntax_check(play, environment):
    done = play(environment, "--syntax-check", *PLAYBOOKS)
    assert done.returncode == 0, done.stderr
    assert [name for name in PLAYBOOKS if f"playbook: {name}" not in done.stdout] == []


@pytest.mark.parametrize("environment", ENVIRONMENTS)
def test_example_inventory_passes_validation(play, environment):
    done = play(environment, "playbooks/validate.yml")
    assert done.returncode == 0, done.stdout + done.stderr
    # The lab keeps its backups in a local directory.
    expected = ["BACKUP_REPOSITORY_LOCAL"] if environment == "lab-all" else []
    assert re.findall(r"WARNING\W+(\w+)", done.stdout + done.stderr) == expected
    assert not done.contacted
    assert re.search(r"deployment cache\b", done.stdout) and re.search(r"database chat\b", done.stdout)


def test_validation_reports_the_errors_of_redis_and_citus_together(play):
    done = play("dev", "playbooks/validate.yml", "-e", "redis_prot=1 citus_prot=1")
    for name in ("redis_prot", "citus_prot"):
        assert Message("VAR_UNKNOWN", name) in extract_messages(done.stdout)
    assert done.returncode != 0


@pytest.mark.parametrize("name", ["app_env_pth", "firewall_alow", "cache_familes"])
def test_validation_covers_the_variables_of_the_other_roles(play, name):
    done = play("production", "playbooks/validate.yml", "-e", f"{name}=1")
    assert done.returncode != 0 and not done.contacted
    assert re.search(rf"\[VAR_UNKNOWN\] {name}", done.stdout), done.stdout


@pytest.mark.parametrize("environment", [each for each in ENVIRONMENTS if not each.startswith("lab")])
@pytest.mark.parametrize("role", ["redis", "citus"])
def test_rejects_example_passwords_before_a_host_is_contacted(play, environment, role):
    done = play(environment, f"playbooks/{role}.yml", keeps_passwords=True)
    assert done.returncode != 0 and not done.contacted
    assert f"[VAR_PASSWORD_PUBLISHED] {role}_password" in done.stdout


INVALID = {
    "redis": (
        {"redis_config": {"maxmemroy": "1gb", "timeout": "soon"}, "redis_prot": 6379},
        [
            Message("INVENTORY_INVALID", 3),
            Message("REDIS_DIRECTIVE_UNKNOWN", "maxmemroy", "maxmemory"),
            Message("VAR_WRONG_TYPE", "timeout", "redis_config"),
            Message("VAR_UNKNOWN", "redis_prot", "redis_port"),
        ],
    ),
    "citus": (
        {"citus_config": {"citus.shard_cuont": 8, "port": 1}, "citus_prot": 5432},
        [
            Message("INVENTORY_INVALID", 3),
            Message("CITUS_SETTING_UNKNOWN", "citus.shard_cuont", "citus.shard_count"),
            Message("CITUS_SETTING_MANAGED", "port", "citus_port"),
            Message("VAR_UNKNOWN", "citus_prot", "citus_port"),
        ],
    ),
}


@pytest.mark.parametrize(
    ("environment", "playbook", "role"),
    [
        *((name, "validate.yml", role) for name in ENVIRONMENTS for role in INVALID),
        *(("dev", "site.yml", role) for role in INVALID),
    ],
)
def test_rejects_invalid_inventory_before_a_host_is_contacted(play, environment, playbook, role):
    variables, errors = INVALID[role]
    done = play(environment, f"playbooks/{playbook}", "-e", json.dumps(variables))
    assert done.returncode != 0 and not done.contacted
    assert [error for error in errors if error not in extract_messages(done.stdout)] == []


def test_offline_validation_warns_about_a_setting_that_only_the_server_can_verify(play):
    done = play("production", "playbooks/validate.yml", "-e", json.dumps({"redis_config": {"key-load-delay": 1}}))
    assert done.returncode == 0 and Message("REDIS_DIRECTIVE_UNKNOWN", "key-load-delay") in extract_messages(
        done.stderr
    )


def test_hidden_directive_is_not_reported_together_with_an_error(play):
    variables = {"redis_config": {"key-load-delay": 1, "maxmemroy": "1gb"}}
    done = play("production", "playbooks/redis.yml", "-e", json.dumps(variables))
    assert Message("INVENTORY_INVALID", 1) in extract_messages(done.stdout) and "key-load-delay in" not in done.stdout


def test_fake_ssh_used_by_the_tests_detects_that_a_host_is_contacted(play):
    done = play("dev", "playbooks/site.yml")
    assert done.returncode != 0 and done.contacted and "unreachable=1" in done.stdout


def test_invalid_monitoring_variable_is_rejected_without_contacting_a_host(play):
    done = play("staging", "playbooks/validate.yml", "-e", "monitoring_node_exporter_port=high")
    messages = extract_messages(done.stdout)
    assert Message("VAR_WRONG_TYPE", "monitoring_node_exporter_port") in messages and not done.contacted
    assert Message("INVENTORY_INVALID", 1) in messages


def test_offline_validation_reports_the_errors_of_all_roles_together(play):
    wrong = {"redis_prot": 1, "citus_prot": 1, "cache_warm_rat": 1, "monitoring_bnd": 1, "firewall_alow": 1}
    done = play("staging", "playbooks/validate.yml", "-e", json.dumps(wrong))
    assert [name for name in wrong if Message("VAR_UNKNOWN", name) not in extract_messages(done.stdout)] == []
    assert done.returncode != 0 and "inventory is valid" not in done.stdout
