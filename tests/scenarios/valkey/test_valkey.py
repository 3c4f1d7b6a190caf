"""Operations on Valkey servers. The tests run in file order, and the last two uninstall servers."""

import instances
import pytest
from backups import Backups
from doctor_run import run_doctor
from messages import Message

AS_REDIS = {
    "redis_flavor": "redis",
    "redis_version": "",
    "redis_group_config": {"appendonly": True, "maxmemory-policy": "allkeys-lru"},
}


@pytest.fixture(scope="module")
def cache(all_instances):
    return {name: each for name, each in all_instances.items() if each.vars["redis_deployment"] == "cache"}


def test_servers_are_valkey_and_redis_is_not_installed(all_instances):
    for each in all_instances.values():
        assert each.redis().info("server")["server_name"] == "valkey"
        assert not each.host.package("redis-tools").is_installed and not each.host.file("/etc/redis").exists


def test_doctor_finds_no_critical_problem(playbook, inventory, tmp_path):
    report = run_doctor(playbook, inventory, tmp_path / "doctor.json")
    assert report.critical == set(), report.output
    assert not [name for name, _host in report.of("warning") if name.endswith("_RESTART_PENDING")]
    # Debian 13 has Valkey 8.1.1.
    assert "REDIS_TLS_REPLICATION_BUG" in {name for name, _host in report.of("warning")}


def test_rolling_restart_keeps_the_data(cache, playbook):
    [primary] = instances.list_primaries(cache)
    primary.redis().set("orders:kept", "precious")
    pids = [each.pid() for each in cache.values()]
    playbook.run({"cistern_target": "cache"}, name="redis_restart")
    assert not {*pids} & {each.pid() for each in cache.values()} and instances.list_primaries(cache) != [primary]
    assert [each.redis().get("orders:kept") for each in cache.values()] == ["precious"] * 3
    # Valkey has rewritten its configuration files with its own directive names, such as primaryauth.
    assert playbook.check(name="site").changed == 0


def test_backup_is_verified_and_restored(all_instances, playbook):
    server = all_instances["sessions1"]
    server.redis().set("session:1", "precious")
    for operation in ("take", "verify"):
        Backups(server, None).run(operation)
    server.redis().flushall()
    playbook.run({"cistern_target": "sessions", "redis_restore_to": "latest"}, name="redis_restore")
    assert server.redis().get("session:1") == "precious"


@pytest.mark.parametrize("name", ["redis", "redis_remove"])
def test_refuses_another_flavor_on_a_machine_with_a_server(all_instances, playbook, name):
    server = all_instances["sessions1"]
    pid = server.pid()
    removal = {"cistern_target": "sessions", "cistern_confirm": "sessions"} if name == "redis_remove" else {}
    run = playbook.run({**AS_REDIS, **removal}, ["--limit", server.name], fails=True, name=name)
    assert Message("REDIS_FLAVOR_MISMATCH") in run.messages, run.output
    assert Message("HOST_PORT_IN_USE") not in run.messages, run.output
    assert server.pid() == pid and not server.host.package("redis-server").is_installed


def test_killed_uninstall_resumes_and_removes_the_exporters(all_instances, cache, playbook):
    request = {"cistern_target": "cache,feed", "cistern_confirm": ["cache", "feed"]}
    playbook.kill_when(lambda: not all(each.role() for each in cache.values()), request, name="redis_remove")
    playbook.run(request, name="redis_remove")
    for each in cache.values():
        running = each.run("systemctl list-units --no-legend --plain --state=active 'valkey*' 'prometheus*'")
        assert running == "" and each.host.file("/var/lib/valkey/dump.rdb").exists
    targets = all_instances["sessions1"].run("grep -rh 10.213.42. /etc/prometheus")
    assert "10.213.42.21" in targets and "10.213.42.11" not in targets
    assert playbook.run(request, name="redis_remove").changed == 0


def test_refuses_another_flavor_while_the_data_of_a_removed_server_remains(all_instances, cache, playbook):
    for each in [*cache.values(), all_instances["sessions1"]]:
        each.run("apt-get --yes --allow-change-held-packages remove valkey-server valkey-sentinel")
    run = playbook.run(AS_REDIS, fails=True)
    assert Message("REDIS_FLAVOR_DATA_LEFT", "/var/lib/valkey") in run.messages, run.output
    assert not any(each.host.package("redis-server").is_installed for each in cache.values())
