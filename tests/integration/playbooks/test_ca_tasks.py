"""The tasks that create a CA on the controller and sign with it."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates, role_files
from cryptography import x509
from issued_certificates import create_authority

ROOT = Path(__file__).resolve().parents[3]
PASSWORD = "long enough for a test"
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


@pytest.mark.parametrize("days", [31, 36500])
def test_certificates_are_signed_with_a_vault_encrypted_ca_key_and_end_with_the_ca_at_the_latest(project, days):
    [key] = project.rglob("ca.key")
    plain = key.read_text()
    key.write_bytes(VaultLib().encrypt(plain, VaultSecret(b"secret")))
    (project / "password").write_text("secret")
    assert [*certificates.find_ca_errors(key.parent, "redis_ca_dir")] == []

    # The other tasks of the role need root.
    tasks = role_files.read_role_file("certificates", "tasks/certificate.yml")
    request = {"privatekey_content": plain, "common_name": "cache1"}
    (project / "request.json").write_text(json.dumps({"request": request, "certificates_server": {"days": days}}))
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
    start, end = certificates.get_validity(signed)
    ca_end = certificates.get_validity(authority)[1]
    assert end == ca_end if days > 3650 else round((end - start).total_seconds() / 86400) == days + 1
    assert plain.splitlines()[1] not in output


def test_rotation_marks_the_existing_keys_for_a_later_run(project):
    (project / "old.key").touch()
    keys = [["cache1", f"{project}/{name}.key"] for name in ("old", "absent")]
    run_tasks(project, [{**include("announce"), "vars": {"__certificates_keys": keys}}])
    # OpenSSL writes the new key into this file, and keeps its mode.
    assert {path.name: path.stat().st_mode & 0o777 for path in project.glob("*.new")} == {"old.key.new": 0o600}


@pytest.mark.parametrize(("role", "group", "host"), [("redis", "redis", "cache2"), ("citus", "citus_worker", "db3")])
def test_rejects_a_deployment_whose_hosts_have_different_default_ca_directories(project, role, group, host):
    (project / "more.yml").write_text(json.dumps({group: {"hosts": {host: {}}}}))
    with pytest.raises(AssertionError, match=rf"\[VAR_DIFFERS_BETWEEN_HOSTS\].*{role}_ca_dir"):
        ansible(project, "ansible-playbook", "-i", "mine", "-i", "more.yml", "cistern.core.validate")


@pytest.fixture(scope="module")
def pem(tmp_path_factory):
    """{file name: content} of a root CA and an intermediate CA."""
    directory = tmp_path_factory.mktemp("source")
    create_authority(directory, "root")
    create_authority(directory, "intermediate", by="root")
    files = {path.name: path.read_text() for path in directory.glob("*.*")}
    return {**files, "chain": files["intermediate.crt"] + files["root.crt"]}


def test_application_receives_the_ca_certificate_but_not_the_ca_key(pem, tmp_path):
    groups = {"app": {"hosts": {"app1": {"app_env_owner": tmp_path.owner(), "app_env_group": tmp_path.group()}}}}
    groups["app"]["vars"] = {"app_env_path": f"{tmp_path}/srv/.env", "ansible_python_interpreter": sys.executable}
    own = {"citus_password": PASSWORD, "citus_ca_certificate": pem["root.crt"], "citus_ca_key": pem["root.key"]}
    groups["citus"] = {"hosts": {"db1": {**own, "ansible_host": "192.0.2.1"}}}
    (tmp_path / "hosts.yml").write_text(json.dumps(groups))
    options = ("-i", "hosts.yml", "-c", "local", "-e", "ansible_become=false", "-vvv", "--diff")
    output = ansible(tmp_path, "ansible-playbook", "cistern.core.app_env", *options, "-e", "__app_env_records=")
    assert (tmp_path / "srv/citus-ca.crt").read_text().partition("\n")[2] == pem["root.crt"]  # after the header
    assert pem["root.key"].splitlines()[2] not in output


def test_vaulted_ca_key_signs_without_being_written_to_disk(pem, tmp_path):
    vaulted = VaultLib().encrypt(pem["intermediate.key"], VaultSecret(b"secret")).decode()
    (tmp_path / "vault.yml").write_text(f"redis_ca_key: !vault {json.dumps(vaulted)}")
    (tmp_path / "password").write_text("secret")
    (tmp_path / "default.cfg").touch()
    server = {"key": f"{tmp_path}/a.key", "owner": os.getuid(), "common_name": "a", "names": ["a"], "days": 1}
    variables = {
        "ansible_python_interpreter": sys.executable,
        "redis_ca_certificate": pem["chain"],
        "redis_ca_dir": f"{tmp_path}/pki",
        "certificates_authority": {
            name: f"{{{{ redis_ca_{name} }}}}" for name in ("dir", "certificate", "key", "passphrase")
        },
        "redis_ca_passphrase": "",
        "certificates_server": server,
    }
    # Creating the key directory needs root.
    tasks = role_files.read_role_file("certificates", "tasks/certificate.yml")
    tasks = [task for task in tasks if "ansible.builtin.file" not in task]
    save = {"copy": {"content": "{{ __certificates_signed | to_json }}", "dest": f"{tmp_path}/signed.json"}}
    play = {"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": [*tasks, save]}
    play["vars_files"] = ["vault.yml", f"{ROOT}/roles/certificates/vars/main.yml"]
    (tmp_path / "play.yml").write_text(json.dumps([play]))

    command = ("ansible-playbook", "play.yml", "--vault-password-file", "password", "-vvv", "--diff")
    output = ansible(tmp_path, *command, config=tmp_path / "default.cfg")

    signed = x509.load_pem_x509_certificate(json.loads((tmp_path / "signed.json").read_text())["certificate"].encode())
    signed.verify_directly_issued_by(x509.load_pem_x509_certificate(pem["intermediate.crt"].encode()))
    assert "AnsiballZ_openssl_csr_pipe.py" in output and "AnsiballZ_x509_certificate_pipe.py" not in output
    written = "".join(path.read_text() for path in tmp_path.iterdir())
    assert pem["intermediate.key"].splitlines()[2] not in output + written
