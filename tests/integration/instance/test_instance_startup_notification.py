"""Units of Type=notify wait for the server, which notifies systemd only if `supervised` is set."""

import pytest
from local_deployment import Deployment
from local_host import ModuleFailed
from local_services import NEWEST
from messages import raises
from waiting import wait_for

GRACE = "module_utils.host.systemd.NOTIFICATION_SECONDS"
needs_libsystemd = pytest.mark.skipif(bool(NEWEST), reason="the servers of conda-forge never notify systemd")


@pytest.mark.parametrize("options", [[], ["--supervised", "systemd", "--daemonize", "no"]], ids=["vendor", "debian"])
def test_server_and_sentinel_start_again_after_rewriting_their_files(network, options):
    deployment = Deployment(network, redis_mode="sentinel", redis_sentinel_quorum=1)
    [instance], [sentinel] = deployment.instances, deployment.sentinels
    for server, command in ((instance, "CONFIG REWRITE"), (sentinel, "SENTINEL FLUSHCONFIG")):
        server.service.command += options
        server.configure()
        server.call(*command.split())
        server.service.restart()
        assert not server.configure(check=True)["changed"] and not server.configure("restart", check=True)["changed"]


def test_run_repairs_a_file_that_lacks_only_supervised(instance):
    original = instance.config_file.read_text()
    instance.config_file.write_text(original.replace("supervised systemd\n", ""))
    assert instance.configure()["changed"]
    assert instance.config_file.read_text() == original


@needs_libsystemd
@pytest.mark.parametrize("kind", ["instances", "sentinels"])
def test_run_fails_if_a_running_server_never_notifies_systemd(network, kind):
    deployment = Deployment(network, redis_mode="sentinel", redis_sentinel_quorum=1)
    [server] = getattr(deployment, kind)
    if kind == "sentinels":
        deployment.configure()
    server.service.command += ["--supervised", "no"]
    server.host.overrides[GRACE] = 0.2
    for _run in range(2):
        with raises(ModuleFailed, "UNIT_NOT_NOTIFIED", server.unit):
            server.configure()
    assert server.service.pid
    with raises(ModuleFailed, "UNIT_NOT_NOTIFIED", server.unit):
        deployment.validate()


@needs_libsystemd
def test_failed_wait_after_a_restart_leaves_the_server_running(instance):
    instance.call("SET", "kept", 1)
    instance.service.command += ["--supervised", "no"]
    instance.host.overrides[GRACE] = 0.2
    with raises(ModuleFailed, "UNIT_NOT_NOTIFIED", instance.unit):
        instance.configure("restart", force_restart=True)
    assert wait_for(lambda: instance.call("GET", "kept")) == "1"
