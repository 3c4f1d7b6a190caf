"""A server is never stopped if it could not start again. The servers run as `nobody`, who has no special rights."""

import os
import pwd
import re
import subprocess

import local_host
import pytest
import redis
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from local_host import ModuleFailed
from local_sentinel import SentinelDeployment
from messages import Message, extract_codes, raises

pytestmark = pytest.mark.root
USER = pwd.getpwnam("nobody")


@pytest.fixture
def unprivileged(network, monkeypatch):
    """A function that starts a deployment whose servers run as USER."""
    monkeypatch.setattr(local_host, "USER", USER.pw_name)
    monkeypatch.setattr(local_host, "GROUP", "nogroup")

    def start(deployment):
        for server in deployment.instances + deployment.sentinels:
            server.service.popen_options |= {"user": USER.pw_uid, "group": USER.pw_gid, "extra_groups": []}
            server.service.hook = lambda _directive, _environment: None
            os.chown(server.log_file.parent, USER.pw_uid, USER.pw_gid)
        return deployment.converge()

    return start


@pytest.fixture
def instance(network, unprivileged):
    return unprivileged(Deployment(network, redis_config={"appendonly": True})).instances[0]


def give_to_root(path, mode):
    os.chown(path, 0, 0)
    path.chmod(mode)


def restart(instance, check=False):
    return instance.configure("restart", check, force_restart=True)["steps"]


def diagnose(deployment):
    return {each["id"] for each in diagnose_deployment(deployment).document["findings"]}


@pytest.mark.parametrize("damage", ["file", "directory", "both", "missing directory"])
def test_run_repairs_a_log_that_the_server_cannot_write(instance, damage):
    log, pid = instance.log_file, instance.service.pid
    if damage in ("file", "both"):
        give_to_root(log, 0o644)
    if damage in ("directory", "both"):
        give_to_root(log.parent, 0o700)
    if damage == "missing directory":
        log.unlink()
        log.parent.rmdir()
    assert instance.observe().differs
    assert "LOG_NOT_WRITABLE" in diagnose(instance.deployment)
    predicted = instance.configure(check=True)["steps"]
    assert predicted == instance.configure()["steps"] and {*extract_codes(predicted)} == {"FILE_REPAIR_ACCESS"}
    assert not instance.observe().differs and instance.service.pid == pid
    assert "LOG_NOT_WRITABLE" not in diagnose(instance.deployment)
    instance.service.restart()
    assert log.read_text().count("Ready to accept") == (1 if damage == "missing directory" else 2)


def test_requested_restart_repairs_the_log_first(instance):
    instance.call("SET", "key", "value")
    give_to_root(instance.log_file, 0o644)
    assert restart(instance, check=True) == [Message("FILE_REPAIR_ACCESS", instance.log_file), Message("UNIT_RESTART")]
    restart(instance)
    assert instance.call("GET", "key") == "value"


def test_run_starts_a_server_that_its_log_has_stopped(instance):
    instance.service.stop()
    give_to_root(instance.log_file, 0o644)
    instance.configure()
    assert instance.call("PING")


@pytest.mark.parametrize("trick", ["symbolic link", "hard link", "rename"])
def test_repair_does_not_hand_over_a_file_of_root(instance, trick):
    secret, log, pid = instance.config_file.with_name("secret"), instance.log_file, instance.service.pid
    secret.write_text("only for root")
    secret.chmod(0o600)
    log.unlink()
    with secret.open() as original:
        if trick == "rename":
            secret.rename(log)
            restart(instance)
            assert "only for root" not in log.read_text()
        else:
            (log.hardlink_to if trick == "hard link" else log.symlink_to)(secret)
            if log.is_symlink():
                os.lchown(log, USER.pw_uid, USER.pw_gid)
            notes = instance.configure()["notes"]
            assert notes == [Message("FILE_NEEDED_AT_START", log)] and "chown" not in str(notes)
            with raises(ModuleFailed, "FILE_NEEDED_AT_START", log):
                restart(instance)
            assert instance.service.pid == pid
        found = os.fstat(original.fileno())
        assert (found.st_uid, found.st_mode & 0o777, original.read()) == (0, 0o600, "only for root")


@pytest.mark.parametrize(
    ("pattern", "mode"),
    [("etc/redis/redis.conf", 0o600), ("var/lib/redis", 0o755), ("var/lib/redis/**/append*.aof", 0o644)],
)
def test_refuses_to_restart_a_server_that_cannot_use_a_path(instance, pattern, mode):
    path, pid = max(instance.host.root.glob(pattern)), instance.service.pid
    give_to_root(path, mode)
    assert "UNIT_CANNOT_START" in diagnose(instance.deployment)
    for check in (True, False):
        with raises(ModuleFailed, "FILE_NEEDED_AT_START", path):
            restart(instance, check)
    assert instance.service.pid == pid
    # The refusal was right.
    instance.service.kill()
    with pytest.raises((RuntimeError, redis.ResponseError)):
        instance.service.start()
        instance.call("SAVE")


@pytest.mark.parametrize("is_running", [True, False], ids=["running", "stopped"])
@pytest.mark.parametrize(("pattern", "mode"), [("*/*.incr.aof", 0o444), ("*/append*", 0o600), ("append*dir", 0o700)])
def test_remedy_for_data_files_of_root_works_when_pasted(instance, pattern, mode, is_running):
    instance.call("SET", "kept", 1)
    if not is_running:
        instance.service.stop()
    for path in instance.data_directory.glob(pattern):
        give_to_root(path, mode)
    with pytest.raises(ModuleFailed, match=f"owner root, mode {mode:04o}") as refusal:
        restart(instance) if is_running else instance.configure()
    for command in re.findall("`(chown .*?)`", str(refusal.value)):
        subprocess.run(command, shell=True, check=True)
    restart(instance) if is_running else instance.configure()
    assert instance.call("EXISTS", "kept")


def test_refuses_a_setting_that_needs_a_restart_before_any_change(instance):
    give_to_root(max(instance.data_directory.glob("**/append*.aof")), 0o644)
    before = instance.config_file.read_text()
    instance.variables["redis_config"] = {"appendonly": True, "databases": 20}
    with raises(ModuleFailed, "FILE_NEEDED_AT_START"):
        instance.deployment.validate()
    with raises(ModuleFailed, "FILE_NEEDED_AT_START"):
        instance.configure()
    assert instance.config_file.read_text() == before


def test_refuses_a_socket_in_a_missing_directory(instance):
    instance.variables["redis_config"] = {"appendonly": True, "unixsocket": "/var/lib/redis/missing/redis.sock"}
    with raises(ModuleFailed, "FILE_NEEDED_AT_START", instance.data_directory / "missing"):
        instance.configure()


def test_refuses_to_restart_a_masked_unit(instance, monkeypatch):
    show, pid = instance.service.show, instance.service.pid
    monkeypatch.setattr(instance.service, "show", lambda: show().replace("=loaded", "=masked"))
    with raises(ModuleFailed, "UNIT_MASKED", instance.unit):
        restart(instance)
    assert instance.service.pid == pid


def test_refuses_to_restart_a_server_whose_log_leads_out_of_its_sandbox(instance, monkeypatch):
    show, pid, log = instance.service.show, instance.service.pid, instance.log_file
    sandbox = f"ProtectSystem=strict\nReadWritePaths={instance.data_directory} {log.parent}\n"
    monkeypatch.setattr(instance.service, "show", lambda: sandbox + show())
    assert restart(instance, check=True) == [Message("UNIT_RESTART")]
    log.symlink_to(log.rename(instance.host.make_directory("/srv/logs") / log.name))
    assert "LOG_NOT_WRITABLE" in diagnose(instance.deployment)
    with raises(ModuleFailed, "UNIT_SANDBOX_DENIES_PATH", log):
        restart(instance)
    assert instance.service.pid == pid


def test_run_repairs_the_log_of_a_sentinel(network, unprivileged):
    deployment = unprivileged(SentinelDeployment(network))
    sentinel = deployment.sentinels[0]
    give_to_root(sentinel.log_file, 0o644)
    assert sentinel.observe().differs and "LOG_NOT_WRITABLE" in diagnose(deployment)
    assert sentinel.configure()["steps"] == [Message("FILE_REPAIR_ACCESS", sentinel.log_file)]
    sentinel.service.restart()
    assert not sentinel.configure()["changed"]


def test_run_starts_the_logrotate_timer(network):
    [instance] = Deployment(network).converge().instances
    timer = instance.host.services.define("logrotate.timer", ["sleep", "600"], kind="simple")
    assert instance.configure(check=True)["changed"] and not timer.pid
    assert instance.configure()["steps"] == [Message("UNIT_START", "logrotate.timer")]
    assert timer.pid and timer.enabled and not instance.observe().differs


def test_adds_no_logrotate_rule_for_a_log_that_has_one(network):
    [instance] = Deployment(network, redis_log_file="/srv/logs/cache.log").converge().instances
    own = instance.host.path("/etc/logrotate.d/redis-cistern")
    assert own.exists()
    own.with_name("logs").write_text(f"{instance.host.path('/srv/logs')}/*.log {{\n  daily\n}}\n")
    assert instance.configure()["steps"] == [Message("FILE_REMOVE", own)]
    own.with_name("logs").rename(own.with_name("logs.disabled"))
    assert instance.configure()["steps"] == [Message("FILE_WRITE", own)]


def test_replaces_a_missing_logrotate_rule_of_a_package(network):
    deployment = SentinelDeployment(network).converge()
    for server, name in ((deployment.instances[0], "redis"), (deployment.sentinels[0], "redis-sentinel")):
        packaged = server.logrotate_rule
        own, text = packaged.with_name(f"{name}-cistern"), packaged.read_text()
        assert not own.exists()
        packaged.unlink()
        assert server.observe().differs
        assert server.configure()["steps"] == [Message("FILE_WRITE", own)]
        assert not server.observe().differs
        server.host.path("/etc/logrotate.conf").write_text(f"weekly\ninclude /etc/logrotate.d\n{text}")
        server.configure("finish" if server.kind == "sentinel" else "change")
        assert not own.exists()
