"""The doctor's commands, executed by a shell as printed, resolve the finding without losing keys."""

import os
import shlex

import pytest
import workload
from local_deployment import Deployment
from local_doctor import diagnose_deployment, run_suggested_command
from local_host import ModuleFailed
from waiting import wait_for

AOF = {"appendonly": True}
BUSY = ("aof_rewrite_in_progress", "aof_rewrite_scheduled", "master_sync_in_progress")


def create(network, size=1, config=None):
    """Return a deployment with the workload, followed by its instances. Its attribute `content` has the data."""
    mode = "replication" if size > 1 else "standalone"
    variables = {"redis_config": config or {}, "redis_start_guard_timeout": 0}
    deployment = Deployment(network, size, redis_mode=mode, **variables).converge()
    for server in deployment.instances:
        wait_for(lambda server=server: not any(map(server.call("INFO").get, BUSY)), 60)
    deployment.content = workload.write(deployment.instances[0])
    workload.wait_for_content(deployment.instances, deployment.content)
    return deployment, *deployment.instances


def corrupt(server, pattern):
    """Stop a server, overwrite the middle of a data file, and return the file's content after a failed start."""
    server.service.stop()
    path = max(server.data_directory.glob(pattern), key=lambda each: each.stat().st_size)
    content, stat = path.read_bytes(), path.stat()
    content = content[: len(content) // 2] + b"\xf0" * 100 + content[len(content) // 2 + 100 :]
    path.write_bytes(content)
    # The start guard would notice a modified file and replace it with a replica's data.
    os.utime(path, ns=(stat.st_atime_ns, stat.st_mtime_ns))
    with pytest.raises(RuntimeError):
        server.service.start()
    return content


def read_kept_files(server):
    return [path.read_bytes() for path in server.data_directory.glob("cistern-kept-corrupt-*/**/*") if path.is_file()]


@pytest.mark.parametrize(
    ("limit", "policy", "finding"),
    [("5mb", "noeviction", "REDIS_OUT_OF_MEMORY"), (0, "allkeys-lru", "MEMORY_UNLIMITED")],
)
def test_maxmemory_suggested_by_the_doctor_exceeds_the_memory_in_use(network, limit, policy, finding):
    deployment, server = create(network, config={"save": []})
    server.call("CONFIG SET", "maxmemory", 0, "maxmemory-policy", policy)
    server.call("SETRANGE", "large", 260 << 20, "x")
    server.call("CONFIG SET", "maxmemory", limit)

    run_suggested_command(diagnose_deployment(deployment).get_fix(finding, server.name), server)

    assert server.call("SET", "new", 1) and server.call("STRLEN", "large") > 260 << 20
    assert not [each for each in diagnose_deployment(deployment).document["findings"] if "MEMORY" in each["id"]]
    # The guard accepts the same value in the inventory.
    deployment.variables["redis_config"] |= server.call("CONFIG GET", "maxmemory*")
    deployment.validate()
    server.call("DEL", "new", "large")
    workload.assert_content(server, deployment.content)


def test_corrupt_aof_is_truncated_only_after_confirmation(network):
    deployment, server = create(network, config=AOF | {"save": []})
    original = corrupt(server, "appendonlydir/*.incr.aof")
    found = diagnose_deployment(deployment)
    assert found.critical == {("REDIS_DATA_CORRUPT", server.name), ("REDIS_PRIMARY_UNAVAILABLE", server.name)}, (
        found.output
    )
    assert f"cistern_confirm={server.name}" in found.get_fix("REDIS_DATA_CORRUPT", server.name)

    with pytest.raises(ModuleFailed, match="REDIS_DATA_CORRUPT"):
        deployment.converge()
    assert original in [path.read_bytes() for path in server.data_directory.glob("appendonlydir/*")]

    deployment.variables["cistern_confirm"] = server.name
    deployment.converge()
    assert 0 < len(workload.read(server)) < len(deployment.content) and original in read_kept_files(server)
    server.service.stop()
    assert diagnose_deployment(deployment).critical == {
        ("REDIS_STOPPED", server.name),
        ("REDIS_PRIMARY_UNAVAILABLE", server.name),
    }


def test_run_leaves_a_corrupt_snapshot_in_place_if_it_is_the_only_copy_of_the_data(network):
    deployment, server = create(network)
    original = corrupt(server, "dump.rdb")
    assert ("REDIS_DATA_CORRUPT", server.name) in diagnose_deployment(deployment).critical
    with pytest.raises(ModuleFailed, match="REDIS_DATA_CORRUPT"):
        deployment.converge()
    assert (server.data_directory / "dump.rdb").read_bytes() == original


@pytest.mark.parametrize(
    ("index", "config", "pattern", "severity"),
    [(0, AOF, "appendonlydir/*.incr.aof", "critical"), (1, {}, "dump.rdb", "warning")],
    ids=["primary-aof", "replica-rdb"],
)
def test_server_with_corrupt_data_files_recovers_all_keys_from_its_peer(network, index, config, pattern, severity):
    deployment, primary, replica = create(network, 2, config)
    server = deployment.instances[index]
    original = corrupt(server, pattern)
    found = diagnose_deployment(deployment)
    assert ("REDIS_DATA_CORRUPT", server.name) in found.of(severity), found.output

    fix = found.get_fix("REDIS_DATA_CORRUPT", server.name)
    assert "cistern.core.redis" in fix.split() and "cistern_confirm" not in fix
    deployment.converge()

    wait_for(lambda: replica.is_replica_of(primary), 60)
    workload.wait_for_content(deployment.instances, deployment.content)
    assert original in read_kept_files(server)


def test_primary_without_data_files_starts_once_its_replica_is_running(network):
    deployment, primary, replica = create(network, 2)
    replica.service.stop()
    primary.service.stop()
    (primary.data_directory / "dump.rdb").unlink()
    with pytest.raises(RuntimeError):
        primary.service.start()
    found = diagnose_deployment(deployment)
    assert ("REDIS_START_BLOCKED", primary.name) in found.critical, found.output
    assert "REDIS_START_BLOCKED" in found.output

    *ansible, command = shlex.split(found.get_fix("REDIS_START_BLOCKED", primary.name))
    assert replica.name in ansible
    run_suggested_command(command, replica)
    primary.service.start()  # systemd retries automatically.

    workload.wait_for_content(deployment.instances, deployment.content)
    primary.service.stop()
    assert ("REDIS_STOPPED", primary.name) in diagnose_deployment(deployment).critical
