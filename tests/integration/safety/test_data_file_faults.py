"""Every fault of one or two data files ends with the best intact copy, or with a decision for the operator.

Each case follows either a run or the doctor's printed fixes. The servers run as a second user, so the tests need root.
"""

import dataclasses
import grp
import itertools
import os
import pwd
import shutil
import time

import local_aof_check
import local_host
import local_start_guard
import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.redis import copies, data_files, flavors
from local_deployment import Deployment
from local_doctor import diagnose_deployment, run_suggested_command
from local_host import ModuleFailed
from waiting import wait_for

pytestmark = pytest.mark.root
USER = pwd.getpwnam("nobody")
PATTERNS = {
    "manifest": "appendonlydir/*.manifest",
    "base": "appendonlydir/*.base.rdb",
    "incr": "appendonlydir/*.incr.aof",
    "dump": "dump.rdb",
    "nodes": "nodes*.conf",
}
FAULTS = {
    "missing": os.unlink,
    "empty": lambda path: os.truncate(path, 0),
    "truncated": lambda path: os.truncate(path, path.stat().st_size // 4),
    "root": lambda path: (os.chown(path, 0, 0), path.chmod(0o600)),
}
# The prefixes of three workloads. The base file has the first. After a crash, the snapshot lacks the last.
IN_BASE, IN_OLD_SNAPSHOT, ALL = "base", "snapshot", "last"
# With this size, the base file is above the limit.
LARGE_VALUE_BYTES = data_files.LOAD_LIMIT_BYTES // 30
BUSY = ("aof_rewrite_in_progress", "aof_rewrite_scheduled", "master_sync_in_progress")
DECISIONS = {"REDIS_DATA_CORRUPT", "REDIS_DATA_IGNORED", "REDIS_DATA_INACCESSIBLE", "CLUSTER_SHARD_LOST"}
JOINING = "CLUSTER_JOINING_NODE_HAS_KEYS"


def list_cases(names, required=None):
    """Return each {file: fault} for one or two of the files, optionally only those with the `required` file."""
    return [
        pytest.param(dict(zip(files, faults)), id="+".join(map("-".join, zip(files, faults))))
        for count in (1, 2)
        for files in itertools.combinations(names, count)
        if required in (None, *files)
        for faults in itertools.product(FAULTS, repeat=count)
    ]


DATA_CASES = list_cases([*PATTERNS][:-1])


@pytest.fixture(autouse=True)
def second_user(monkeypatch, without_systemd):
    for module in (local_host, local_start_guard, flavors):
        monkeypatch.setattr(module, "USER", USER.pw_name)
    monkeypatch.setattr(local_host, "GROUP", grp.getgrgid(USER.pw_gid).gr_name)


def create(network, size, mode, value_bytes=16, **variables):
    """Return a deployment, a primary, and {prefix: its content after that workload}."""
    config = {"appendonly": True, "appendfsync": "always", "save": ["3600 1"]}
    config |= {"cluster-node-timeout": 1500} if mode == "cluster" else {}
    deployment = Deployment(
        network, size, redis_mode=mode, redis_config=config, redis_start_guard_timeout=0, **variables
    )
    for each in deployment.instances:
        local_aof_check.enable(each)
        each.service.popen_options |= {"user": USER.pw_uid, "group": USER.pw_gid, "extra_groups": []}
        for directory in (each.data_directory, each.log_file.parent, each.config_file.parent):
            os.chown(directory, USER.pw_uid, USER.pw_gid)
    deployment.converge()
    server = next(each for each in deployment.instances if each.is_primary())
    written = {}
    for prefix, command in ((IN_BASE, "BGREWRITEAOF"), (IN_OLD_SNAPSHOT, "SAVE"), (ALL, "PING")):
        wait_until_idle(server)
        options = {"value_bytes": value_bytes} if prefix == IN_BASE else {}
        written[prefix] = workload.write(server, 60, prefix=prefix, functions=mode != "cluster", **options)
        wait_until_idle(server)
        server.call(command)
    for each in deployment.instances:
        if each.is_replica_of(server):
            wait_for_content(each, written[ALL])
    return deployment, server, written


def wait_for_content(server, expected, ignore=()):
    """Compare one server, which may be a node of a cluster. A workload's library has the name of its prefix."""

    def list_differences():
        found = workload.read(server).without(*ignore)
        libraries = {name: code for name, code in found.libraries.items() if name not in ignore}
        return workload.list_differences(dataclasses.replace(found, libraries=libraries), expected)

    wait_for(lambda: not list_differences(), 60)


def wait_until_idle(server):
    wait_for(lambda: not any(map(server.call("INFO").get, BUSY)), 60)


def damage(server, faults):
    """Apply the faults. Return the content of each remaining file."""
    paths = {name: next(server.data_directory.glob(pattern), None) for name, pattern in PATTERNS.items()}
    for name, fault in faults.items():
        FAULTS[fault](paths[name])
    return {name: path.read_bytes() for name, path in paths.items() if path and path.exists()}


def select_best_copy(faults, written, in_snapshot):
    """Return (the content that must return, if any; the prefixes of which some keys may return too).

    A file that only has the wrong owner is intact.
    """
    intact = {name for name in PATTERNS if faults.get(name, "root") == "root"}
    if {"base", "incr"} <= intact:
        return written[ALL], ()
    if "dump" in intact:
        return written[in_snapshot], ()
    return written[IN_BASE] if "base" in intact else None, (IN_OLD_SNAPSHOT, ALL)


def run(deployment):
    """Return the codes of the run's refusal, which are empty if it succeeds. Any other failure fails the test."""
    try:
        deployment.validate()
    except ModuleFailed as refusal:
        return {each.code for each in refusal.result["errors"]}
    try:
        deployment.converge()
    except ModuleFailed as refusal:
        # Only a running node shows that it has keys and no ID.
        assert JOINING in str(refusal)
        return {JOINING}
    return set()


def follow_doctor(deployment, server):
    """Apply the printed fixes for the server until it runs. Return the codes that ask for a decision instead."""
    tried = []
    while not server.service.pid:
        report = diagnose_deployment(deployment)
        found = next(each for each in report.document["findings"] if each["host"] == server.name)
        fix = found["fix"] or ""
        if not fix or "cistern_confirm" in fix or found["id"] == "REDIS_DATA_INACCESSIBLE":
            return {found["id"]}
        assert fix not in tried, report.output
        tried.append(fix)
        if "ansible-playbook" not in fix:
            try:
                run_suggested_command(fix, server)
            except AssertionError:
                # The start guard may block a start. The doctor then has another fix.
                assert "systemctl start" in fix
        elif codes := run(deployment):
            return codes
    return set()


def recover(deployment, server, route, faults, best=None, ignore=()):
    """Follow the route, and make each decision. The server must serve the best copy, and keep the other files."""
    before = damage(server, faults)
    codes = follow_doctor(deployment, server) if route == "doctor" else run(deployment)
    if "REDIS_DATA_INACCESSIBLE" in codes:
        assert "root" in faults.values()
        for path in server.data_directory.rglob("*"):
            os.chown(path, USER.pw_uid, USER.pw_gid)
        codes = follow_doctor(deployment, server) if route == "doctor" else run(deployment)
    if codes:
        assert not server.service.pid and codes <= DECISIONS, codes
        assert damage(server, {}) == before
        deployment.variables["cistern_confirm"] = [server.name, deployment.name] if "nodes" in faults else server.name
        assert not run(deployment)
        kept = [path.read_bytes() for path in server.data_directory.rglob("*") if path.is_file()]
        assert not [name for name in ("base", "incr", "dump") if before.get(name) and before[name] not in kept]
    # To confirm REDIS_DATA_IGNORED is to give up the snapshot.
    if "REDIS_DATA_IGNORED" not in codes and best is not None:
        wait_for_content(server, best, ignore)
    return codes


@pytest.mark.parametrize(
    ("faults", "value_bytes"),
    [pytest.param(*each.values, 16, id=each.id) for each in DATA_CASES]
    + [pytest.param(*each.values, LARGE_VALUE_BYTES, id=f"{each.id}-large") for each in DATA_CASES[2:16:4]],
)
@pytest.mark.parametrize(("route", "is_crash"), [("run", True), ("doctor", False)], ids=["run-crash", "doctor-stop"])
def test_only_server_serves_its_best_copy(network, route, is_crash, faults, value_bytes):
    deployment, server, written = create(network, 1, "standalone", value_bytes)
    assert value_bytes == 16 or server.call("INFO")["aof_current_size"] > data_files.LOAD_LIMIT_BYTES
    (server.service.kill if is_crash else server.service.stop)()
    recover(deployment, server, route, faults, *select_best_copy(faults, written, IN_OLD_SNAPSHOT if is_crash else ALL))
    recovered = workload.read(server)
    wait_until_idle(server)
    server.service.kill()
    server.service.start()
    workload.assert_content(server, recovered)


@pytest.mark.parametrize("faults", DATA_CASES)
def test_primary_recovers_all_keys_from_its_replica_without_a_decision(network, faults):
    deployment, server, written = create(network, 2, "replication")
    server.service.kill()
    # With a peer, the doctor's fix is the run.
    assert not recover(deployment, server, "doctor", faults, written[ALL])
    workload.wait_for_content(deployment.instances, written[ALL])


def test_stopped_replica_with_damaged_files_is_started_by_a_run_of_its_own(network):
    deployment, primary, written = create(network, 2, "replication")
    replica = deployment.instances[1]
    for each in (replica, primary):
        each.service.stop()
        damage(each, {"manifest": "truncated"})
    with pytest.raises(ModuleFailed, match=f"REDIS_STOPPED_REPLICA_NEWER.*--limit {replica.name}"):
        deployment.converge()
    replica.configure()
    deployment.variables["cistern_confirm"] = primary.name
    assert not run(deployment)
    workload.wait_for_content(deployment.instances, written[ALL])


@pytest.mark.parametrize("faults", list_cases([*PATTERNS], required="nodes"))
def test_cluster_node_without_a_replica_rejoins_with_its_best_copy(network, faults):
    deployment, server, written = create(network, 3, "cluster", redis_cluster_replicas=0)
    server.service.stop()
    recover(deployment, server, "doctor", faults, *select_best_copy(faults, written, ALL))
    # A restarted primary replies CLUSTERDOWN for two seconds.
    [recovered] = wait_for(lambda: [workload.read(server)], 60)
    if codes := run(deployment):
        assert codes == {"CLUSTER_SHARD_LOST"}
        deployment.variables["cistern_confirm"] = deployment.name
        assert not run(deployment)
    wait_for(lambda: not diagnose_deployment(deployment).critical, 60)
    workload.assert_same(workload.read(server), recovered)
    assert server.is_primary()


@pytest.mark.parametrize("faults", list_cases(["nodes"]) + DATA_CASES[:16:5])
def test_cluster_node_with_a_replica_rejoins_after_the_failover(network, faults):
    deployment, server, written = create(network, 6, "cluster", redis_cluster_replicas=1)
    [replica] = [each for each in deployment.instances if each.is_replica_of(server)]
    server.service.stop()
    wait_for(replica.is_primary, 60)
    if faults.get("nodes", "root") == "root":
        recover(deployment, server, "doctor", faults)
    else:
        damage(server, faults)
        assert (follow_doctor(deployment, server) or run(deployment)) == {JOINING}
        server.service.stop()
        for path in [*server.data_directory.iterdir()]:
            path.rename(server.host.make_directory("/srv") / path.name)
    assert not run(deployment)
    for each in (server, replica):
        wait_for_content(each, written[ALL])


@pytest.mark.parametrize("faults", [each for each in list_cases([*PATTERNS]) if "+" not in each.id])
def test_planned_restart_replaces_a_file_that_was_damaged_while_the_server_ran(network, faults):
    is_cluster = "nodes" in faults
    mode, size = ("cluster", 3) if is_cluster else ("standalone", 1)
    deployment, server, written = create(network, size, mode, redis_cluster_replicas=0)
    identity = is_cluster and server.call("CLUSTER MYID")
    damage(server, faults)
    deployment.variables["redis_config"] |= {"tcp-backlog": 600}
    try:
        server.configure()
        server.configure("restart")
    except ModuleFailed as refusal:
        assert "FILE_NEEDED_AT_START" in str(refusal) and "root" in faults.values()
    workload.assert_same(workload.read(server), written[ALL])
    assert identity == (is_cluster and server.call("CLUSTER MYID"))


@pytest.mark.parametrize("copy", [shutil.copy, shutil.copy2], ids=["new", "old"])
def test_imports_a_snapshot_as_documented(network, copy):
    _other, source, _written = create(network, 1, "standalone", name="old")
    source.call("SET", "imported", 1)
    source.call("SAVE")
    deployment, server, _written = create(network, 1, "standalone")
    server.service.stop()
    stopped = time.time()
    wait_for(lambda: time.time() > stopped + copies.COPY_SECONDS)
    copy(source.data_directory / "dump.rdb", server.data_directory / "dump.rdb")
    assert run(deployment) == {"REDIS_DATA_IGNORED"} == follow_doctor(deployment, server)

    (server.data_directory / "appendonlydir").rename(server.data_directory / "appendonlydir.unused")
    assert not run(deployment)
    wait_until_idle(server)
    server.service.kill()
    server.service.start()
    workload.assert_content(server, workload.read(source))
    assert server.get_config("appendonly") == "yes"
