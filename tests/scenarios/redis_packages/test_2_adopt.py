"""Build a Sentinel deployment by hand and adopt it. The next two test files need the converged result."""

import json

import instances
import plays
import pytest
from load import Load
from messages import Message
from sentinel_health import is_healthy, read_monitors
from waiting import wait_for

# The role always sets these directives, and its rolling restart changes the primary. See docs/integration/adopt.md.
ROLE_DIRECTIVES = ("announce-ip", "announce-port", "replicaof", "slaveof")
MONITOR_OPTIONS = ("quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs")


def wait_until_healthy(members):
    clients = [each.sentinel(seconds=10) for each in members.values()]
    wait_for(
        lambda: all(is_healthy(client, "cache") for client in clients) and len(instances.list_primaries(members)) == 1,
        120,
    )


def read_settings(members):
    """Return the effective settings of each host's server, application user and Sentinel monitor."""
    found = {}
    for name, each in members.items():
        client, monitors = each.direct(seconds=10), read_monitors(each.sentinel(seconds=10))
        settings = {key: value for key, value in client.config_get("*").items() if not key.endswith(ROLE_DIRECTIVES)}
        [user] = [line for line in client.acl_list() if line.startswith("user orders ")]
        options = {monitor: [values[key] for key in MONITOR_OPTIONS] for monitor, values in monitors.items()}
        # The order of the rules differs between processes.
        found[name] = {**settings, "user": {*user.split()} - {"sanitize-payload"}, "monitors": options}
    return found


def read_processes_and_files(members):
    command = (
        "systemctl show --property MainPID redis-server redis-sentinel"
        " && find /etc/redis /etc/systemd/system -type f -exec sha256sum {} + | sort"
    )
    return {name: each.run(command) for name, each in members.items()}


@pytest.fixture(scope="module", autouse=True)
def build_by_hand(cache_playbook):
    play = plays.Play(["molecule/redis_packages/build_by_hand.yml", "--inventory", cache_playbook.inventory])
    output = play.communicate(600)[0]
    assert play.returncode == 0, output


@pytest.fixture(scope="module")
def directory(tmp_path_factory, cache):
    """A directory with a Vault password, and an inventory that has only the hosts' connection variables."""
    path = tmp_path_factory.mktemp("adopt")
    hosts = {
        name: {key: value for key, value in each.vars.items() if key.startswith("ansible_")}
        for name, each in cache.items()
    }
    (path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts}}))
    (path / "password").write_text("throw-away")
    return path


@pytest.fixture(scope="module")
def vault(directory):
    return ["--vault-password-file", str(directory / "password")]


def test_adoption_writes_an_inventory_and_changes_no_host(cache, playbook, directory, vault):
    wait_until_healthy(cache)
    for each in cache.values():
        each.direct(seconds=10).config_set("slowlog-max-len", 64)  # A setting that is in no file.
    before = read_processes_and_files(cache), read_settings(cache)
    options = {"cistern_target": "cache", "redis_adopt_dir": str(directory / "adopted")}

    run = type(playbook)(str(directory / "hosts.json")).run(options, vault, name="redis_adopt")

    assert (read_processes_and_files(cache), read_settings(cache)) == before
    assert Message("ADOPT_NOT_EXPRESSED") not in run.messages and Message("ADOPT_USER_UNMANAGED") not in run.messages
    written = "".join(path.read_text() for path in (directory / "adopted").rglob("*.yml"))
    assert "$ANSIBLE_VAULT" in written and "throw-away" not in written + run.output


def test_first_run_changes_no_setting_and_loses_no_write(cache, playbook, directory, vault):
    adopted, first = type(playbook)(str(directory / "adopted")), cache["life1"]
    settings = read_settings(cache)

    preview = adopted.check(options=vault, name="site")
    for name in cache:
        for kind, unit in (("REDIS", "redis-server.service"), ("SENTINEL", "redis-sentinel.service")):
            restarts = [Message(code, unit) for code in ("UNIT_RESTART", f"{kind}_RESTART_PENDING")]
            assert any(restart in preview.steps(name) for restart in restarts), preview.output

    endpoints = [(each.address, each.sentinel_port) for each in cache.values()]
    passwords = {key: first.vars[f"redis_{key}"] for key in ("password", "sentinel_password")}
    with Load(endpoints, "cache", writers=2, rate=60, **passwords) as load:
        load.wait_steady()
        adopted.run(options=vault, name="site")
        load.wait_steady()
    assert not load.verify()
    load.forget()
    wait_until_healthy(cache)
    assert read_settings(cache) == settings
    assert adopted.check(options=vault, name="site").changed == 0
