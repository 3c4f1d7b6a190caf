"""A wrong secret or backup destination is refused by the inspection or the validation, and breaks nothing."""

import http.server
import json
import os
import threading
from dataclasses import replace
from pathlib import Path

import citus_specs
import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.backup import probe
from ansible_collections.cistern.core.plugins.module_utils.backup.probe_spec import ProbeSpec, SettingsFile
from ansible_collections.cistern.core.plugins.module_utils.host import records, secrets
from ansible_collections.cistern.core.plugins.plugin_utils.citus import backup
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_backup import Backup
from issued_certificates import create_authority, run_openssl
from local_backups import build_backup_settings, install_backups
from local_citus import LocalCitus, create_node_template
from local_citus_backups import enable_archiving, repository_of, run_job
from local_deployment import Deployment
from local_host import USER, run_module
from local_postgres import OS_USER
from messages import Message
from waiting import wait_for

WRONG = "secret-of-another-environment"
SSH = {"ssh_key": WRONG, "known_hosts": "127.0.0.1 ssh-ed25519 AAAA"}
SFTP = {"type": "sftp", "sftp-host": "127.0.0.1", "sftp-host-port": 1, "sftp-host-user": "backup"}
S3 = {"AWS_ACCESS_KEY_ID": "backup", "AWS_SECRET_ACCESS_KEY": WRONG}
# {variable: (changed keys, code)}. The code is None if it depends on the tool's version.
BACKUP_CASES = {
    "redis_backup.password": ({"password": WRONG}, "BACKUP_WRONG_PASSWORD"),
    "redis_backup.repository": ({"repository": "/dev/null/backup"}, "BACKUP_ACCESS_DENIED"),
    "redis_backup.environment": ({"repository": "s3:http://STORE/bucket", "environment": S3}, None),
    "redis_backup.ssh_key": ({"repository": "sftp://backup@127.0.0.1:1//backup", **SSH}, None),
    "citus_backup.password": ({"password": WRONG}, "BACKUP_WRONG_PASSWORD"),
    "citus_backup.repository": ({"repository": {"path": "/dev/null/backup"}}, "BACKUP_ACCESS_DENIED"),
    "citus_backup.ssh_key": ({"repository": SFTP, "options": {"io-timeout": 1}, **SSH}, None),
}
CA_CASES = {
    "redis_ca_key": "TLS_CA_KEY_MISMATCH",
    "redis_ca_passphrase": "TLS_CA_WRONG_PASSPHRASE",
    "citus_ca_key": "TLS_CA_KEY_MISMATCH",
    "citus_ca_passphrase": "TLS_CA_WRONG_PASSPHRASE",
}
# The servers receive these from the inventory, so no value is wrong.
DEFINED_BY_INVENTORY = {
    "redis_password",
    "redis_sentinel_password",
    "redis_sentinel_admin_password",
    "redis_users.password",
    "redis_users.previous_password",
    "citus_password",
    "citus_users.password",
}
# See test_keeps_a_working_login_and_refuses_to_detach_without_a_promotion in ../follow/test_external_primary.py.
TESTED_ELSEWHERE = ("redis_external_primary.password",)
# No run installs these.
ONLY_FOR_RESTORES = ("redis_restore_backup", "citus_restore_backup")
SECRET_KEYS = ("password", "passphrase", "_key", "secret", "token", "repository", "environment")


def test_every_secret_variable_has_a_case():
    found = set()
    for role in ("redis", "citus"):
        for entry in role_files.read_role_file(role, "meta/argument_specs.yml")["argument_specs"].values():
            for name, option in entry["options"].items():
                if name.endswith(secrets.VARIABLES) and option["type"] != "bool" and name not in ONLY_FOR_RESTORES:
                    found |= {f"{name}.{key}" for key in option.get("options", ()) if key.endswith(SECRET_KEYS)} or {
                        name
                    }
    assert found == {*BACKUP_CASES, *CA_CASES, *DEFINED_BY_INVENTORY, *TESTED_ELSEWHERE}


class RedisWithBackups:
    def __init__(self, network):
        self.settings = build_backup_settings(network)
        deployment = Deployment(network, redis_backup=self.settings).converge()
        [self.jobs] = install_backups(deployment).values()
        self.instance = self.jobs.instance
        self.repository = self.jobs.repository
        self.jobs.back_up()

    def describe_probe(self, changes):
        self.instance.variables["redis_backup"] = self.settings | changes
        spec = Backup(self.instance.role_variables()).describe_probe()
        del self.instance.variables["redis_backup"]
        return replace(
            spec,
            user=USER,
            files=[replace(file, path=str(self.jobs.credentials / file.name)) for file in spec.files],
            job_file=str(self.jobs.credentials / "job.json"),
            state_file=str(self.jobs.state / "facts.json"),
        )

    def assert_works(self):
        self.instance.service.stop()
        self.instance.service.start()
        wait_for(lambda: self.instance.call("SET", "key", 1), 30)
        assert self.jobs.back_up()["performed"]


class CitusWithBackups:
    def __init__(self, cluster):
        self.cluster = cluster
        self.node = cluster.coordinator
        self.repository = repository_of(cluster)
        self.settings = enable_archiving(cluster, self.node)
        (self.node.directory / "job.json").write_text("# Header\n" + json.dumps({"shown": f"posix:{self.repository}"}))
        cluster.run("citus_node")
        for operation in ("stanza", "full"):
            run_job(cluster, self.node, operation, shown=f"posix:{self.repository}")

    def describe_probe(self, changes):
        node = replace(citus_specs.build_node(citus_backup=self.settings | changes), data_dir=str(self.node.data_dir))
        paths = backup.Paths(str(self.node.directory / "locks"), "/key", "/known_hosts")
        text = backup.render_pgbackrest_config(node.backup, node, paths)
        return ProbeSpec(
            variable="citus_backup",
            unit="",
            user=OS_USER.pw_name,
            files=[SettingsFile("pgbackrest.conf", str(self.node.directory / "pgbackrest.conf"), text)],
            job_file=str(self.node.directory / "job.json"),
            location=backup.describe_repository(node.backup),
            series=self.node.name,
            directory=backup.get_local_directory(node.backup),
            state_file=str(self.node.directory / "facts.json"),
        )

    def assert_works(self):
        self.node.restart()
        assert self.node.sql("SELECT 1")
        assert run_job(self.cluster, self.node, "differential", shown=f"posix:{self.repository}").name


@pytest.fixture(scope="module")
def redis_backup(module_network):
    return RedisWithBackups(module_network)


@pytest.fixture(scope="module")
def citus_backup():
    with create_node_template() as template, LocalCitus(template) as cluster:
        yield CitusWithBackups(cluster)


@pytest.fixture(scope="module")
def store():
    """The address of an object store that rejects all credentials."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_error(403)

        def do_HEAD(self):
            self.send_error(403)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture
def try_settings(module_network, monkeypatch):
    """A function that returns the findings about changed settings, and asserts that it left no trace."""
    monkeypatch.setattr(probe, "STAGING_PREFIX", f"{module_network.directory}/staged-")

    def run(target, **changes):
        spec = target.describe_probe(changes)
        installed = {path: path.read_text() for path in (Path(file.path) for file in spec.files) if path.exists()}
        result = run_module("backup_probe", {"repository": records.dump(spec)}, check=True)
        assert WRONG not in str(result)
        assert {path: path.read_text() for path in installed} == installed
        assert not [*module_network.directory.glob("staged-*"), *target.repository.glob("cistern-probe-*")]
        return records.load(list[probe.Finding], result["findings"])

    return run


@pytest.mark.parametrize("variable", BACKUP_CASES)
def test_wrong_backup_setting_is_refused_and_breaks_nothing(request, try_settings, store, variable):
    name = variable.partition(".")[0]
    target = request.getfixturevalue(name)
    changes, code = BACKUP_CASES[variable]
    [error] = try_settings(target, **json.loads(json.dumps(changes).replace("STORE", store)))
    assert error.is_critical and error.remedy
    assert error == Message(code or error.code) and error.subject in (name, variable)
    target.assert_works()


@pytest.mark.parametrize("variable", CA_CASES)
def test_wrong_ca_secret_is_refused_without_contacting_a_host(tmp_path, variable):
    role = variable.partition("_")[0]
    for name in ("own", "other"):
        create_authority(tmp_path, name)
        run_openssl(tmp_path, "pkey", "-in", f"{name}.key", "-aes256", "-passout", "pass:right", "-out", name)
    values = {
        f"{role}_ca_certificate": (tmp_path / "own.crt").read_text(),
        f"{role}_ca_key": (tmp_path / "own").read_text(),
        f"{role}_ca_passphrase": "right",
        variable: (tmp_path / "other").read_text() if variable.endswith("_key") else WRONG,
    }
    if role == "redis":
        errors, _warnings = redis_specs.validate(redis_specs.build_spec({"a": values}, redis_tls="required"))
    else:
        errors = citus_specs.list_errors(citus_specs.build_cluster({"a": values}))
    assert Message(CA_CASES[variable], variable) in errors


@pytest.mark.smoke
def test_wrong_backup_password_fails_the_validation(redis_backup, try_settings):
    observed = redis_specs.build_observation(backup_probe=try_settings(redis_backup, password=WRONG))
    errors, _warnings = redis_specs.validate(redis_specs.build_spec({"a": {}}), {"a": observed})
    assert errors == [Message("BACKUP_WRONG_PASSWORD", "redis_backup.password")]


def locate(name, path):
    return str(path) if name == "redis_backup" else {"path": str(path)}


@pytest.mark.parametrize("name", ["redis_backup", "citus_backup"])
def test_empty_destination_warns_about_the_backups_left_behind(request, try_settings, name):
    target = request.getfixturevalue(name)
    mistyped = target.repository.with_name("mistyped")
    [warning] = try_settings(target, repository=locate(name, mistyped))
    assert warning == Message("BACKUP_REPOSITORY_CHANGED", str(target.repository), "newest")
    assert not warning.is_critical and not mistyped.exists()


@pytest.mark.parametrize("name", ["redis_backup", "citus_backup"])
def test_moved_repository_is_accepted_and_unchanged_settings_are_not_tested(request, try_settings, name):
    target = request.getfixturevalue(name)
    moved = target.repository.rename(target.repository.with_name("moved"))
    target.repository.touch()
    try:
        assert try_settings(target, keep={"daily" if name == "redis_backup" else "full": 9}) == []
        assert try_settings(target, repository=locate(name, moved)) == []
        assert not [*moved.rglob("cistern-probe-*"), *moved.glob("locks/*")]
    finally:
        target.repository.unlink()
        moved.rename(target.repository)


@pytest.mark.parametrize("has_mount_point", [False, True])
@pytest.mark.parametrize("name", ["redis_backup", "citus_backup"])
def test_password_is_not_replaced_while_the_repository_is_missing(request, try_settings, name, has_mount_point):
    target = request.getfixturevalue(name)
    moved = target.repository.rename(target.repository.with_name("unmounted"))
    try:
        if has_mount_point:
            target.repository.mkdir()
            os.chown(target.repository, moved.stat().st_uid, -1)
        assert try_settings(target, password=WRONG) == [Message("BACKUP_REPOSITORY_LOST")]
    finally:
        moved.rename(target.repository)


def test_read_only_repository_is_refused(citus_backup, try_settings):
    repository = citus_backup.repository
    directories = [repository, repository / "archive", repository / "backup"]
    for directory in directories:
        directory.chmod(0o550)
    try:
        [error] = try_settings(citus_backup, repository={"path": str(repository)})
        assert error.is_critical
    finally:
        for directory in directories:
            directory.chmod(0o750)
