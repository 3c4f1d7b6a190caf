"""Uninstall the deployment `cache` next to another instance, then roll back. The tests run in order."""

import json

import instances
import pytest
from messages import Message
from waiting import wait_for

UNINSTALL = {"cistern_target": "cache", "cistern_confirm": "cache"}
SENTINEL, SENTINEL_CONF = "redis-sentinel.service", "/etc/redis/sentinel.conf"
KEY_FILE = "/etc/ssl/cistern-redis/cache/unused.key"
MACHINE_FILES = ("/etc/sysctl.d/60-redis.conf", "/etc/apt/apt.conf.d/60cistern-redis")
OTHER_PORT = 6399


@pytest.fixture(scope="module")
def members(all_instances):
    return {name: all_instances[name] for name in ("life1", "life2", "life3")}


@pytest.fixture(scope="module")
def overlay(members, tmp_path_factory):
    """The path of an inventory that adds the standalone deployment `other` to the machine of life1."""
    packages = ("redis_package_source", "redis_apt_repository", "redis_version", "redis_package_hold")
    shared = ("ansible_host", "redis_tune_kernel", "redis_oom_score_adjust", *packages)
    variables = {
        **{name: members["life1"].vars[name] for name in shared},
        # The default is relative to the inventory that defines the host.
        "__lab_state": str(instances.ROOT / "lab/.state"),
        "redis_deployment": "other",
        "redis_mode": "standalone",
        "redis_instance": "other",
        "redis_port": OTHER_PORT,
        "redis_password": "throw-away-of-the-other-instance",
        "redis_tls": "off",
        "redis_backup": {},
        "redis_host_config": {"maxmemory": "32mb"},
    }
    path = tmp_path_factory.mktemp("overlay") / "other.json"
    path.write_text(json.dumps({"redis": {"children": {"other": {"hosts": {"other1": variables}}}}}))
    return str(path)


@pytest.fixture(scope="module")
def run(members, playbook, overlay):
    """Return a function that runs a playbook with the overlay. Without `firewall`, the inventory's setting applies."""
    original = {"cistern_firewall": members["life1"].vars.get("cistern_firewall", False)}
    # The lab network includes the controller.
    enabled = {"cistern_firewall": True, "firewall_allow": [members["life1"].vars["lab_subnet"]]}

    def run(name, variables=None, *options, firewall=True):
        variables = {**(variables or {}), **(enabled if firewall else original)}
        return playbook.run(variables, ["--inventory", overlay, *options], name=name)

    return run


@pytest.fixture(scope="module")
def other(run, inventory, overlay):
    run("redis")
    found = instances.read_instances([inventory, overlay], "other")
    yield found["other1"]
    instances.close_tunnels(found)


def read_states(machine, *units):
    words = machine.run(f"systemctl show --property ActiveState,UnitFileState --value {' '.join(units)}").split()
    return set(words)


def list_existing(machine, *patterns):
    # ls fails for each pattern without a match, which is an expected result.
    return machine.run(f"ls -d {' '.join(patterns)} 2> /dev/null || true").split()


def install_cache_timer(member):
    """Install a timer with the name of the cache metrics job, which would otherwise need Prometheus."""
    suffix = member.vars["redis_instance"]
    unit = f"cistern-cache-metrics-redis{'-' + suffix if suffix else ''}"
    path = f"/etc/systemd/system/{unit}"
    member.run(f"printf '[Service]\\nExecStart=/bin/true\\n' > {path}.service")
    member.run(f"printf '[Timer]\\nOnCalendar=yearly\\n[Install]\\nWantedBy=timers.target\\n' > {path}.timer")
    member.run(f"systemctl daemon-reload && systemctl enable --now {unit}.timer")
    return f"{unit}.timer"


def test_uninstall_keeps_the_data_and_the_other_instance(run, members, other):
    shared, vacated = members["life1"], members["life2"]
    [primary] = instances.list_primaries(members)
    primary.redis().set("uninstall:kept", "precious")
    wait_for(lambda: all(member.redis().exists("uninstall:kept") for member in members.values()), 30)
    other.redis().set("other:kept", "precious")
    timer, other_pid, machine_files = install_cache_timer(vacated), other.pid(), list_existing(shared, *MACHINE_FILES)
    shared.run(f"install -D /dev/null {KEY_FILE}")
    assert f"dport {shared.port} " in shared.run("nft list table inet cistern")

    checked = run("redis_remove", UNINSTALL, "--check")
    assert Message("UNIT_STOP", timer) in checked.steps("life2")
    assert read_states(vacated, vacated.unit, SENTINEL, timer, "cistern-firewall") == {"active", "enabled"}

    assert run("redis_remove", UNINSTALL).steps("life2") == checked.steps("life2")
    for member in members.values():
        assert read_states(member, member.unit, SENTINEL) == {"inactive", "disabled"}
        drop_ins = [f"/etc/systemd/system/{unit}.d/cistern*" for unit in (member.unit, SENTINEL)]
        assert list_existing(member, member.conf, SENTINEL_CONF, KEY_FILE, *drop_ins) == []
        assert list_existing(member, f"{member.vars['redis_data_dir']}/dump.rdb")
    assert list_existing(vacated, *MACHINE_FILES, "/etc/systemd/system/cistern-cache-*") == []
    assert read_states(vacated, timer) == {"inactive"}
    assert f"dport {vacated.port} " not in vacated.run("nft list ruleset")

    rules = shared.run("nft list table inet cistern")
    assert f"dport {OTHER_PORT} " in rules
    assert not [port for port in (shared.port, shared.sentinel_port) if f"dport {port} " in rules]
    assert list_existing(shared, *MACHINE_FILES) == machine_files
    assert other.pid() == other_pid and other.redis().get("other:kept") == "precious"
    assert run("redis_remove", UNINSTALL).changed == 0


def test_rollback_restores_the_deployment_with_its_data(run, members, other):
    for member in members.values():
        member.run(f"mv {member.conf}.removed {member.conf} && mv {SENTINEL_CONF}.removed {SENTINEL_CONF}")
    run("site", firewall=False)
    wait_for(lambda: len(instances.list_primaries(members)) == 1, 30)
    wait_for(lambda: all(member.redis().get("uninstall:kept") == "precious" for member in members.values()), 30)


def test_purge_deletes_only_the_data_and_configuration_of_its_target(run, members, other):
    shared = members["life1"]
    pid = shared.pid()
    other.redis().save()
    purge = {"cistern_target": "other", "cistern_confirm": "other", "redis_remove_data": True}
    run("redis_remove", purge, firewall=False)
    assert list_existing(other, f"{other.conf}*", f"{other.vars['redis_data_dir']}/*") == []
    assert shared.pid() == pid and list_existing(shared, f"{shared.vars['redis_data_dir']}/dump.rdb")
