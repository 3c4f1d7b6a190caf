"""The doctor's findings for a healthy durable store, and for a server without free file descriptors."""

import contextlib
import os
import resource
import socket

import pytest
from local_deployment import Deployment
from local_doctor import diagnose_deployment, run_suggested_command
from waiting import wait_for

DURABLE = {"appendonly": True, "maxmemory-policy": "noeviction"}


@pytest.mark.parametrize(("mode", "size"), [("standalone", 1), ("replication", 2), ("sentinel", 3)])
def test_healthy_durable_store_has_no_warnings(network, mode, size):
    deployment = Deployment(network, size, redis_mode=mode, redis_config=DURABLE).converge()
    with deployment.instances[0].client().pipeline(transaction=False) as pipeline:
        for number in range(2000):
            pipeline.get(f"job:{number}").set(f"job:{number}", number)
        pipeline.execute()

    def has_no_findings():
        found = diagnose_deployment(deployment)
        print(found.output)
        return not found.critical | found.of("warning")

    # The Sentinels need some seconds to discover each other.
    wait_for(has_no_findings, 30)


@pytest.mark.parametrize("kind", ["REDIS", "SENTINEL"])
def test_server_without_free_file_descriptors_serves_again_after_the_fix(network, kind):
    deployment = Deployment(network, 1, redis_mode="sentinel" if kind == "SENTINEL" else "standalone").converge()
    server = (deployment.sentinels if kind == "SENTINEL" else deployment.instances)[0]
    pid = server.call("INFO")["process_id"]
    _soft, hard = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (len(os.listdir(f"/proc/{pid}/fd")) + 5, hard))
    with contextlib.ExitStack() as clients:
        for _number in range(20):
            clients.enter_context(socket.create_connection((server.address, server.port)))
        found = diagnose_deployment(deployment)
        causes = {each["id"] for each in found.document["findings"] if not each["cause"]}
        assert f"{kind}_FILE_LIMIT" in causes and f"{kind}_HANGS" not in causes, found.output

        run_suggested_command(found.get_fix(f"{kind}_FILE_LIMIT", server.name), server)

        assert server.call("INFO")["process_id"] == pid
        assert f"{kind}_FILE_LIMIT" not in diagnose_deployment(deployment).output
