"""The CA directory on the controller: its default location, its creation, and runs that lack it."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import redis_specs
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import (
    CA_MISSING,
    CERTIFICATE_MISSING,
    UNTRUSTED,
)
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates, role_files
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls_checks
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from certificates import Authority
from cryptography import x509
from messages import Message

ROOT = Path(__file__).resolve().parents[3]
HOSTS = """
redis:
  hosts: {cache1: {}}
  vars: {redis_deployment: cache, redis_mode: replication, redis_tls: required, redis_password: long enough for a test}
citus:
  vars: {citus_password: long enough for a test, citus_client_networks: [192.0.2.0/24]}
  children: {citus_coordinator: {hosts: {db1: {}}}, citus_worker: {hosts: {db2: {}}}}
"""


def ansible(project, *command, config=ROOT / "ansible.cfg"):
    """Run an Ansible command in the user's project, and return its output."""
    paths = {"ANSIBLE_CONFIG": str(config), "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections")}
    done = subprocess.run(
        [Path(sys.executable).with_name(command[0]), *command[1:]],
        cwd=project,
        env={**os.environ, **paths, "ANSIBLE_NOCOLOR": "1"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


def run_tasks(project, tasks, *options):
    """Run tasks on the controller as cache1, with the defaults of the redis role."""
    variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    variables["certificates_authority"] = {"dir": "{{ redis_ca_dir }}", "passphrase": "", "name": "test"}
    play = {"hosts": "cache1", "gather_facts": False, "vars": variables, "tasks": tasks}
    (project / "play.yml").write_text(json.dumps([{**play, "vars_files": [f"{ROOT}/roles/redis/defaults/main.yml"]}]))
    return ansible(project, "ansible-playbook", "-i", "mine", "play.yml", *options)


def include(name):
    return {"include_role": {"name": "certificates", "tasks_from": name, "rolespec_validate": False}}


@pytest.fixture(scope="module")
def created(tmp_path_factory):
    """A user's project with the inventory directory `mine`, in which the role has created a CA."""
    project = tmp_path_factory.mktemp("project")
    (project / "mine").mkdir()
    (project / "mine/hosts.yml").write_text(HOSTS)
    run_tasks(project, [include("authority")])
    return project


@pytest.fixture
def project(created, tmp_path):
    return shutil.copytree(created, tmp_path / "project")


@pytest.mark.parametrize("source", ["mine", "mine/hosts.yml"])
@pytest.mark.parametrize("has_own_config", [False, True])
def test_created_ca_directory_does_not_break_inventory_parsing(project, source, has_own_config):
    (project / "empty.cfg").touch()
    config = project / "empty.cfg" if has_own_config else ROOT / "ansible.cfg"
    output = ansible(project, "ansible-inventory", "-i", source, "--graph", config=config)
    assert "cache1" in output and "WARNING" not in output


def test_git_ignores_the_private_keys_in_the_ca_directory(project):
    [key] = project.rglob("ca.key")
    (key.parent / "issued").mkdir()
    shutil.copy(key, key.parent / "issued/cache1.key")
    for command in (["init"], ["add", "."], ["ls-files", key.parent]):
        listed = subprocess.run(["git", *command], cwd=project, check=True, capture_output=True, text=True).stdout
    assert {Path(line).name for line in listed.splitlines()} == {".gitignore", "ca.crt"}


def test_certificates_are_signed_with_a_vault_encrypted_ca_key(project):
    [key] = project.rglob("ca.key")
    plain = key.read_text()
    key.write_bytes(VaultLib().encrypt(plain, VaultSecret(b"secret")))
    (project / "password").write_text("secret")
    assert [*certificates.find_ca_errors(key.parent, "redis_ca_dir")] == []

    # The other tasks of the role need root.
    tasks = role_files.read_role_file("certificates", "tasks/certificate.yml")
    request = {"privatekey_content": plain, "common_name": "cache1"}
    (project / "request.json").write_text(json.dumps({"request": request, "certificates_server": {"days": 1}}))
    output = run_tasks(
        project,
        [
            {"community.crypto.openssl_csr_pipe": "{{ request }}", "register": "__certificates_request"},
            tasks[-1],
            {"copy": {"content": "{{ __certificates_signed.certificate }}", "dest": f"{project}/signed.crt"}},
        ],
        *("-e", "@request.json", "-e", f"@{ROOT}/roles/certificates/vars/main.yml"),
        *("--vault-password-file", "password", "-vvv"),
    )
    signed, authority = (
        x509.load_pem_x509_certificate(path.read_bytes()) for path in (project / "signed.crt", key.with_suffix(".crt"))
    )
    signed.verify_directly_issued_by(authority)
    assert plain.splitlines()[1] not in output


@pytest.mark.parametrize(
    ("has_ca", "reports", "errors", "warnings"),
    [
        (False, {"a": CERTIFICATE_MISSING, "b": CERTIFICATE_MISSING}, [], ["TLS_CA_NEW"]),
        (False, {"a": CA_MISSING, "b": CERTIFICATE_MISSING}, ["TLS_CA_LOST"], []),
        (False, {"a": None, "b": CERTIFICATE_MISSING}, ["TLS_CA_HOSTS_UNCHECKED"], []),
        (False, {"a": None, "b": None}, [], []),
        (True, {"a": UNTRUSTED, "b": CERTIFICATE_MISSING}, ["TLS_CA_LOST"], []),
        (True, {"a": None, "b": CERTIFICATE_MISSING}, [], []),
    ],
)
def test_creates_ca_only_if_no_host_has_a_certificate(tmp_path, has_ca, reports, errors, warnings):
    if has_ca:
        (tmp_path / "ca.crt").write_text(Authority.unknown().pem())
    inspected = [(host, reason) for host, reason in reports.items() if reason]
    others = [host for host, reason in reports.items() if not reason]
    found = certificates.check_controller_has_ca(tmp_path, "citus_ca_dir", inspected, others, "/etc/ssl/ca.crt")
    assert [(each.code, each.is_critical) for each in found] == [(code, code in errors) for code in errors + warnings]


@pytest.mark.parametrize(
    ("observed", "error"),
    [
        (
            {"old1": {"instance": {"certificate": {"renewal": CA_MISSING}}}, "watch1": {}},
            Message("TLS_CA_LOST", "old1"),
        ),
        (
            {"old1": {}, "watch1": {"sentinel": {"certificate": {"renewal": CA_MISSING}}}},
            Message("TLS_CA_LOST", "watch1"),
        ),
        ({"watch1": {}}, Message("TLS_CA_HOSTS_UNCHECKED", "old1")),
    ],
)
def test_new_deployment_does_not_create_a_ca_if_another_deployment_used_the_same_ca_directory(
    tmp_path, observed, error
):
    hosts = {
        "old1": {"redis_deployment": "old", "redis_mode": "sentinel", "redis_tls": "required"},
        "new1": {"redis_deployment": "new", "redis_tls": "required"},
        "plain1": {"redis_deployment": "plain"},
    }
    spec = redis_specs.build_spec(hosts, {"watch1": {}}, redis_ca_dir=str(tmp_path))
    observed = {**observed, "new1": {"instance": {"certificate": {"renewal": CERTIFICATE_MISSING}}}}
    reports = {host: redis_specs.build_observation(**parts) for host, parts in observed.items()}
    assert [*tls_checks.check_controller_has_cas(spec, build_deployments(spec), reports)] == [error]


@pytest.mark.parametrize(("role", "group", "host"), [("redis", "redis", "cache2"), ("citus", "citus_worker", "db3")])
def test_rejects_a_deployment_whose_hosts_have_different_default_ca_directories(project, role, group, host):
    (project / "more.yml").write_text(json.dumps({group: {"hosts": {host: {}}}}))
    with pytest.raises(AssertionError, match=rf"\[VAR_DIFFERS_BETWEEN_HOSTS\].*{role}_ca_dir"):
        ansible(project, "ansible-playbook", "-i", "mine", "-i", "more.yml", f"cistern.core.{role}_validate")
