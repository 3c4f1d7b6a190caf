"""Without redis-py, a running server is never reported as stopped, and the start guard starts nothing unverified."""

import contextlib
import sys
from unittest import mock

import local_start_guard
import pytest
import workload
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from local_host import ModuleFailed
from messages import Message, raises

CODE = "HOST_PYTHON_LIBRARY_MISSING"


@contextlib.contextmanager
def without_redis_py():
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(sys.modules, "redis", None)
        yield


def test_modules_fail_without_redis_py_whether_the_server_runs_or_not(instance):
    # New settings, because this process has cached the temporary server's result for the current ones.
    instance.variables["redis_config"] = {"hz": 17}
    for _state in ("running", "stopped"):
        with without_redis_py():
            with raises(ModuleFailed, CODE) as caught:
                instance.host.run("redis_observe", {"instance": instance.arguments()})
            assert caught.value.result["needs_redis_py"]
            with raises(ModuleFailed, CODE) as caught:
                instance.host.run("redis_config", {**instance.arguments(), "inspect": {}})
            assert caught.value.result["needs_redis_py"]
            with raises(ModuleFailed, CODE):
                instance.configure()
        instance.service.stop()


def test_doctor_reports_only_that_redis_py_is_missing(deployment):
    with without_redis_py():
        findings = diagnose_deployment(deployment).document["findings"]
    assert [finding["id"] for finding in findings] == ["REDIS_PY_MISSING"] * 3


@pytest.mark.parametrize("mode", ["standalone", "sentinel", "cluster"])
def test_check_mode_works_without_redis_py_on_new_hosts(network, mode):
    deployment = Deployment(network, 1 if mode == "standalone" else 3, redis_mode=mode)
    for instance in deployment.instances:
        instance.host.overrides |= {f"module_utils.redis.flavors.{name}": "/missing" for name in ("BINARY", "SENTINEL")}
    with without_redis_py():
        for server in [*deployment.instances, *deployment.sentinels]:
            assert server.observe().differs
            result = server.configure(check=True)
            assert result["changed"] and Message("REDIS_NOT_INSPECTED") not in result["notes"]
        if mode == "cluster":
            assert Message("REDIS_NOT_INSPECTED") not in deployment.configure_cluster(check=True)["notes"]


def test_check_mode_plans_a_new_sentinel_without_redis_py(network):
    deployment = Deployment(network, 3, redis_mode="sentinel")
    for instance in deployment.instances:
        instance.configure()
    sentinel = deployment.sentinels[0]
    sentinel.host.overrides["module_utils.redis.flavors.SENTINEL"] = "/missing"
    steps = sentinel.configure(check=True)["steps"]
    with without_redis_py():
        result = sentinel.configure(check=True)
    assert result["steps"] == steps and Message("REDIS_NOT_INSPECTED", "cache") in result["notes"]


def test_check_mode_without_redis_py_reports_that_cluster_nodes_were_not_inspected(network):
    deployment = Deployment(network, 3, redis_mode="cluster")
    deployment.instances[1].configure()
    deployment.instances[0].host.overrides["module_utils.redis.flavors.BINARY"] = "/missing"
    with without_redis_py():
        assert deployment.configure_cluster(check=True)["notes"] == [Message("REDIS_NOT_INSPECTED")]
        with raises(ModuleFailed, CODE):
            deployment.configure_cluster()


def test_crashed_primary_does_not_start_while_the_redis_py_library_is_missing(deployment):
    primary = deployment.instances[0]
    expected = workload.write(primary)
    workload.wait_for_content(deployment.instances, expected)
    primary.service.kill()
    no_library = mock.patch.object(local_start_guard, "LIBRARY_DIRECTORY", "/missing")
    with no_library, raises(RuntimeError, "REDIS_START_BLOCKED", "python3-redis"):
        local_start_guard.run_start_guard(primary, "ExecStartPre", {})
    primary.service.start()
    workload.wait_for_content(deployment.instances, expected)
