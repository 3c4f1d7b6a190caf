"""Redis from an imitation of packages.redis.io: its units, its modules, and a server installed from it by hand."""

import json

import apt_archive
import instances
import pytest
import redis_archive
from messages import Message

PASSWORD = "throw-away-of-the-existing-server"
# As the vendor's installation guide does it.
INSTALL = f"""
set -e
cd /etc/apt/keyrings
python3 -c 'import urllib.request as u; u.urlretrieve("https://packages.redis.io/keys/deb", "redis.asc")'
echo 'deb [signed-by=/etc/apt/keyrings/redis.asc] https://packages.redis.io/deb bookworm main' \\
    > /etc/apt/sources.list.d/redis.list
apt-get update -q
DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends redis-server python3-redis
echo requirepass {PASSWORD} >> /etc/redis/redis.conf
systemctl restart redis-server
"""
CLI = f"redis-cli --no-auth-warning -a {PASSWORD}"


@pytest.fixture(scope="module")
def machines(inventory):
    return {host.name: host for host in apt_archive.read_hosts(inventory, "all")}


@pytest.fixture
def counters(all_instances):
    """The standalone instance, with a key of the packaged module."""
    instance = all_instances["vendor1-counters"]
    instance.redis().execute_command("TALLY.SET", "visits", 7)
    return instance


def test_units_are_the_vendors_and_have_finished_starting(all_instances, machines):
    units = [(each, each.unit) for each in all_instances.values()]
    units += [(machines[name], "redis-sentinel.service") for name in ("vendor1", "vendor2", "vendor3")]
    for host, unit in units:
        assert "--supervised" not in host.run(f"systemctl show --property ExecStart {unit}")
        assert host.run(f"systemctl is-active {unit}") == "active"


def test_machine_with_only_a_sentinel_starts_no_server(machines):
    state = machines["vendor3"].run("systemctl show --value --property ActiveState,UnitFileState redis-server")
    assert state.split() == ["inactive", "disabled"]


def test_run_adds_the_server_package_to_a_sentinel_without_upgrading_it(machines, playbook):
    host, query = machines["vendor3"], "dpkg-query --show redis-server redis-sentinel"
    before = host.run(query)
    redis_archive.publish_version(machines["existing"], f"{redis_archive.SERIES}.99")
    host.run("systemctl stop redis-sentinel && dpkg --purge redis-server")
    playbook.run(options=["--limit", host.name])
    assert (host.run(query), host.run("systemctl is-active redis-sentinel")) == (before, "active")


def test_directive_and_acl_rule_of_the_packaged_module_are_applied(counters):
    [user] = counters.vars["redis_users"]
    assert counters.redis().config_get("tally-limit") == {"tally-limit": "5"}
    assert counters.redis(user["password"], username=user["name"]).execute_command("TALLY.GET", "visits") == 7


def test_rolling_restart_under_sentinel_keeps_module_keys(inventory, playbook):
    cache = instances.read_instances(inventory, "cache")
    [primary] = instances.list_primaries(cache)
    primary.direct(seconds=30).execute_command("TALLY.SET", "visits", 7)
    pids = {each.pid() for each in cache.values()}
    playbook.run({"cistern_target": "cache"}, name="redis_restart")
    assert pids.isdisjoint(each.pid() for each in cache.values())
    assert [each.direct(seconds=30).execute_command("TALLY.GET", "visits") for each in cache.values()] == [7, 7]


def test_refuses_to_unload_the_packaged_modules(counters, playbook):
    before = counters.pid(), counters.run(f"cat {counters.conf}")
    opt_out = {"redis_packaged_modules": False, "redis_users": [], "redis_group_config": {"appendonly": True}}
    run = playbook.run(opt_out, ["--limit", counters.name], fails=True)
    assert Message("REDIS_MODULE_UNLOADED", counters.name, "tally") in run.messages, run.output
    assert (counters.pid(), counters.run(f"cat {counters.conf}")) == before


def test_backup_with_module_keys_is_verified_and_restored(counters, playbook):
    jobs = "cistern-redis-backup-redis-counters"
    counters.run(f"systemctl start {jobs}@take && systemctl start {jobs}@verify")
    counters.redis().execute_command("TALLY.SET", "visits", 8)
    playbook.run({"cistern_target": "counters", "redis_restore_to": "latest"}, name="redis_restore")
    assert counters.redis().execute_command("TALLY.GET", "visits") == 7


@pytest.fixture(scope="module")
def adopted(machines, playbook, tmp_path_factory):
    """Install and adopt a server with a module key. Return a function that runs redis.yml on its new inventory."""
    host, directory = machines["existing"], tmp_path_factory.mktemp("adopt")
    host.run(INSTALL)
    host.run(f"{CLI} TALLY.SET visits 7")
    connection = {key: value for key, value in host.vars.items() if key.startswith("ansible_")}
    (directory / "hosts.json").write_text(json.dumps({"all": {"hosts": {host.name: connection}}}))
    (directory / "password").write_text("throw-away")
    vault = ["--vault-password-file", str(directory / "password")]
    options = {"cistern_target": "existing-cache", "redis_adopt_dir": str(directory / "adopted")}
    type(playbook)(str(directory / "hosts.json")).run(options, vault, name="redis_adopt")
    return lambda *options, **more: type(playbook)(str(directory / "adopted")).run(None, [*vault, *options], **more)


def test_adopted_server_keeps_its_modules_and_their_keys(machines, adopted):
    host = machines["existing"]
    assert Message("UNIT_RESTART", "redis-server.service") in adopted().steps(host.name)
    assert host.run(f"{CLI} TALLY.GET visits") == "7"
    assert adopted("--check").changed == 0


def test_refuses_to_add_the_repository_next_to_the_operators_entry(machines, adopted):
    host = machines["existing"]
    repository = {"fingerprints": [(instances.ROOT / "lab/.state/vendor-archive.fingerprint").read_text()]}
    source = "--extra-vars=" + json.dumps({"redis_package_source": "redis.io", "redis_apt_repository": repository})
    run = adopted(source, fails=True)
    assert Message("APT_SOURCE_DUPLICATE", "/etc/apt/sources.list.d/redis.list") in run.messages, run.output
    host.run("apt-cache policy redis-server && rm /etc/apt/sources.list.d/redis.list")
    adopted(source)
    host.run("apt-cache policy redis-server && test -e /etc/apt/sources.list.d/cistern-redis.sources")


def test_run_fails_instead_of_waiting_for_a_server_that_never_notifies_systemd(machines, adopted):
    host = machines["existing"]
    host.run(
        "systemctl stop redis-server && "
        "printf '[Service]\\nExecStart=\\nExecStart=/usr/bin/redis-server /etc/redis/redis.conf --supervised no\\n' "
        "> /etc/systemd/system/redis-server.service.d/override.conf && systemctl daemon-reload"
    )
    run = adopted(fails=True)
    assert Message("UNIT_NOT_NOTIFIED", "redis-server.service") in run.messages, run.output
    assert host.run(f"{CLI} TALLY.GET visits") == "7"
