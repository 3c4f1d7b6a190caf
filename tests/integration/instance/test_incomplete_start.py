"""A run verifies that a server has started with all of its data."""

import contextlib
import shutil
import threading

import pytest
import redis
import workload
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from local_host import ModuleFailed
from messages import Message, raises
from waiting import wait_for

AOF = {"appendonly": True, "maxmemory-policy": "noeviction"}
FAILING_COMMAND = b"*2\r\n$6\r\nSELECT\r\n$2\r\n99\r\n"


def read_files(server):
    return {path: path.read_bytes() for path in server.data_directory.rglob("*") if path.suffix in (".rdb", ".aof")}


def find_last_aof(server):
    return max(server.data_directory.rglob("*.aof"))


@contextlib.contextmanager
def before_next_start(server, action):
    original = server.service.hook

    def hook(directive, environment):
        original(directive, environment)
        if directive == "ExecStartPre":
            action()

    server.service.hook = hook
    try:
        yield
    finally:
        server.service.hook = original


def append_failing_command(server):
    with find_last_aof(server).open("ab") as file:
        file.write(FAILING_COMMAND)


def drop_transactions(deployment, started=()):
    """Stop all servers as release 1.0.0 configured them, and start them or `started`. Return the prior content."""
    primary, *replicas = deployment.instances
    expected = workload.write(primary)
    workload.wait_for_content(deployment.instances, expected)
    for server in deployment.instances:
        wait_for(lambda server=server: not server.call("INFO")["aof_rewrite_in_progress"], 30)
        server.call("ACL SETUSER", "default", "reset", "+hello")
        server.call("CONFIG REWRITE")
    for server in [*replicas, primary]:
        server.service.stop()
    for server in started or deployment.instances:
        server.service.start()
    wait_for(lambda: started or all(each.is_replica_of(primary) for each in replicas), 30)
    if not primary.call("INFO")["unexpected_error_replies"]:
        pytest.skip("this server replays its AOF without checking permissions")
    return expected


@pytest.mark.parametrize(("mode", "size"), [("standalone", 1), ("replication", 2), ("sentinel", 3)])
def test_run_refuses_a_server_that_dropped_transactions_and_its_remedy_returns_them(network, mode, size):
    deployment = Deployment(network, size, redis_mode=mode, redis_default_user=False, redis_config=AOF).converge()
    primary, *replicas = deployment.instances
    expected = drop_transactions(deployment)
    assert workload.list_differences(expected, workload.read(primary))
    # This snapshot is newer than the AOF, and lacks the transactions.
    primary.call("SAVE")

    assert primary.observe().errors == [Message("REDIS_DATA_INCOMPLETE", "NOPERM", "still contains", primary.unit)]
    assert [each.observe().errors for each in replicas] == [[]] * len(replicas)
    assert "cistern.core.redis" in diagnose_deployment(deployment).get_fix("REDIS_DATA_INCOMPLETE", primary.name)
    assert primary.observe().endangers_files and primary.configure("keep")["changed"]
    assert (primary.get_config("auto-aof-rewrite-percentage"), primary.get_config("save")) == ("0", "")
    assert not primary.observe().endangers_files
    for phase in ("change", "restart"):
        with raises(ModuleFailed, "REDIS_DATA_INCOMPLETE"):
            primary.configure(phase, force_restart=phase == "restart")

    for server in [*replicas, primary]:
        server.service.stop()
    assert "cistern.core.redis" in diagnose_deployment(deployment).get_fix("REDIS_DATA_IGNORED", primary.name)
    deployment.converge()
    workload.wait_for_content(deployment.instances, expected)
    assert not any(each.observe().errors for each in deployment.instances)


def test_run_reports_only_the_primary_if_its_replicas_have_not_copied_it(network):
    deployment = Deployment(network, 3, redis_mode="sentinel", redis_default_user=False, redis_config=AOF).converge()
    primary, *replicas = deployment.instances
    expected = drop_transactions(deployment, started=[primary])
    with pytest.raises(ModuleFailed) as refusal:
        deployment.validate()
    assert refusal.value.result["errors"] == [Message("REDIS_DATA_INCOMPLETE", primary.name)]
    primary.service.stop()
    assert deployment.validate().selected.moved_primaries == {deployment.name: primary.name}
    deployment.converge()
    workload.wait_for_content([primary, *replicas], expected)


def test_confirmed_run_keeps_a_copy_of_the_aof_and_continues(network):
    deployment = Deployment(network, redis_default_user=False, redis_config=AOF).converge()
    [server] = deployment.instances
    drop_transactions(deployment)
    server.log_file.write_text("")
    server.configure("keep")
    remaining, aof = workload.read(server), find_last_aof(server).read_bytes()
    deployment.variables["cistern_confirm"] = server.name
    assert Message("REDIS_DATA_KEPT", "--appendonly") in server.configure()["steps"]
    del deployment.variables["cistern_confirm"]
    assert [path.read_bytes() for path in server.data_directory.glob("cistern-kept-*/*/*.aof")] == [aof]
    assert server.get_config("auto-aof-rewrite-percentage") == "100" and not server.observe().differs
    server.configure("restart", force_restart=True)
    workload.assert_content(server, remaining)


def test_remedy_states_that_a_rewritten_aof_returns_nothing(network):
    deployment = Deployment(network, redis_default_user=False, redis_config=AOF).converge()
    [server] = deployment.instances
    drop_transactions(deployment)
    server.call("BGREWRITEAOF")
    assert server.observe().errors == [Message("REDIS_DATA_INCOMPLETE", "rewritten", "backup")]


@pytest.mark.parametrize("phase", ["change", "restart"])
def test_server_that_logs_an_error_while_loading_stays_stopped_until_confirmed(instance, reconfigure, phase):
    reconfigure(AOF)
    expected = workload.write(instance)
    if phase == "change":
        instance.service.stop()
    files = {}
    damage = before_next_start(instance, lambda: (append_failing_command(instance), files.update(read_files(instance))))
    with damage, raises(ModuleFailed, "REDIS_DATA_INCOMPLETE", "out of range"):
        instance.configure(phase, force_restart=phase == "restart")
    assert not instance.service.pid and not instance.service.enabled and read_files(instance) == files
    assert instance.observe().errors == [Message("REDIS_DATA_INCOMPLETE", "out of range")]

    instance.variables["cistern_confirm"] = instance.name
    instance.configure()
    del instance.variables["cistern_confirm"]
    assert instance.service.enabled and not instance.observe().differs
    instance.configure("restart", force_restart=True)
    workload.assert_content(instance, expected)


def change_values(client):
    for key in client.scan_iter(_type="string"):
        client.append(key, "changed")


def add_keys(client):
    client.set("newest", 1)


@pytest.mark.parametrize("change", [pytest.param(change_values, marks=pytest.mark.smoke), add_keys])
@pytest.mark.parametrize("config", [{}, AOF], ids=["rdb", "aof"])
def test_restart_detects_older_data_files(instance, reconfigure, tmp_path, config, change):
    reconfigure(config)
    workload.write(instance)
    instance.call("SAVE")
    shutil.copytree(instance.data_directory, tmp_path / "older")
    change(instance.client(decode_responses=False))
    replace = before_next_start(
        instance, lambda: shutil.copytree(tmp_path / "older", instance.data_directory, dirs_exist_ok=True)
    )
    with replace, raises(ModuleFailed, "REDIS_DATA_INCOMPLETE", "after a restart"):
        instance.configure("restart", force_restart=True)
    assert not instance.service.pid


def test_no_replica_copies_a_primary_that_restarted_with_less_data(network):
    # The default of Redis 7.0 and later.
    delayed = {"repl-diskless-sync": True, "repl-diskless-sync-delay": 5}
    deployment = Deployment(network, 3, redis_mode="replication", redis_config=AOF, redis_group_config=delayed)
    deployment.converge()
    primary, *replicas = deployment.instances
    expected = workload.write(primary)
    workload.wait_for_content(replicas, expected)
    truncate = before_next_start(primary, lambda: find_last_aof(primary).write_bytes(b""))
    with truncate, raises(ModuleFailed, "REDIS_DATA_INCOMPLETE", "missing"):
        primary.configure("restart", force_restart=True)
    assert not primary.service.pid
    for replica in replicas:
        workload.assert_content(replica, expected)
    assert "cistern.core.redis" in diagnose_deployment(deployment).get_fix("REDIS_DATA_INCOMPLETE", primary.name)

    deployment.variables["cistern_confirm"] = primary.name
    deployment.converge()
    workload.wait_for_content(deployment.instances, expected)


def consume(server, stopping):
    """Delete, rewrite and expire keys as fast as possible, and reconnect at once."""
    script = "for _, key in ipairs(redis.call('SCAN', ARGV[1], 'COUNT', 20)[2]) do redis.call('DEL', key) end"
    client, number = server.client(), 0
    while not stopping.is_set():
        number += 1
        with contextlib.suppress(redis.RedisError):
            client.eval(f"redis.replicate_commands() {script}", 0, number * 7919)
            client.pipeline().set(f"job:{number}", number).set(f"lock:{number}", 1, px=5).execute()


@pytest.mark.parametrize("config", [{}, AOF, {"save": []}, {"maxmemory": "3mb"}], ids=["rdb", "aof", "none", "full"])
def test_deletions_expiry_and_eviction_during_a_restart_are_no_loss(network, config):
    [server] = Deployment(network, redis_config=config).converge().instances
    stopping = threading.Event()
    writer = threading.Thread(target=consume, args=(server, stopping))
    writer.start()
    try:
        for number in range(5):
            server.client().mset({f"{number}:{each}": "x" * 100 for each in range(5000)})
            server.client().pipeline().set("short", 1, px=300).execute()
            server.configure("restart", force_restart=True)
    finally:
        stopping.set()
        writer.join()
    assert server.observe().errors == []
