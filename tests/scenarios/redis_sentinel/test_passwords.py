"""The applications' .env files, and password rotation while the applications keep connecting."""

import json

import faults
import instances
import pytest
import redis
from application import READ_ENV_COMMAND, Application
from messages import Message

WITH_SESSIONS_APP = ["--inventory", str(instances.ROOT / "molecule/redis_sentinel/sessions_app.yml")]
NEW = {
    "redis_password": "another#throw-away$`x`",
    "redis_sentinel_password": "another#of$the`Sentinels`",
    "redis_users": [{"name": "chat", "cache": True, "password": "another#of the `chat`"}],
}


@pytest.fixture(scope="module")
def app_hosts(playbook):
    """The applications' hosts by name, with newly written .env files."""
    hosts = {
        name: app.host
        for name, app in instances.read_instances([playbook.inventory, WITH_SESSIONS_APP[1]], "app").items()
    }
    for host in hosts.values():
        host.check_output("mkdir -p /srv/app; rm -f /srv/app/.env")
    assert playbook.run(options=WITH_SESSIONS_APP, name="app_env").changed >= len(hosts)
    return hosts


def can_authenticate(client):
    try:
        with client:
            return client.ping()
    except redis.AuthenticationError:
        return False


def test_env_file_contains_sentinel_connection_settings(playbook, cache, app_hosts):
    host, variables = app_hosts["redis4"], cache["redis1"].vars
    assert host.check_output("stat --format '%a %U:%G' /srv/app/.env") == "600 ops:ops"
    env = json.loads(host.check_output(READ_ENV_COMMAND))
    assert env["REDIS_PASSWORD"] == variables["redis_users"][0]["password"]
    assert env["REDIS_SENTINEL_PASSWORD"] == variables["redis_sentinel_password"]
    assert env["REDIS_SENTINEL_MASTER"] == "cache"
    assert env["REDIS_SENTINELS"] == ",".join(f"{each.address}:{each.sentinel_port}" for each in cache.values())

    run = playbook.check({"redis_sentinel_password": NEW["redis_sentinel_password"]}, ["-vvv"], name="app_env")
    assert run.changed == 1
    assert "another#of" not in run.output


def test_password_rotation_causes_no_failed_client_logins(playbook, all_instances, sentinels, app_hosts):
    instance = all_instances["redis1"]
    old = {name: instance.vars[name] for name in NEW}
    rotation, grace_period = {"cistern_target": "cache,sessions"}, {"redis_rotate_grace_seconds": 9}

    def rotate(variables, *options, fails=False):
        return playbook.run(rotation | variables, [*WITH_SESSIONS_APP, *options], fails=fails, name="redis_rotate")

    def find_accepting_servers(passwords):
        clients = {
            "sentinel": sentinels["redis1"].redis(passwords["redis_sentinel_password"]),
            "cache": instance.redis(passwords["redis_users"][0]["password"], username="chat"),
            "sessions": all_instances["sessions1"].redis(passwords["redis_password"]),
        }
        return {name for name, client in clients.items() if can_authenticate(client)}

    all_servers = {"sentinel", "cache", "sessions"}
    with (
        Application(app_hosts["redis4"], instance.encrypted(), seconds=2) as cache_app,
        Application(app_hosts["sessions_app"], instance.encrypted(), seconds=7) as sessions_app,
    ):
        # An unreachable server or application stops the rotation while the old passwords are still valid.
        for unreachable in (["redis3", "sessions3"], ["sessions_app"]):
            rotate(NEW | grace_period | faults.make_unreachable_vars(*unreachable), fails=True)
            assert find_accepting_servers(old) == all_servers

        output = rotate(NEW | grace_period, "-vvv", "--diff").output
        assert old["redis_sentinel_password"] not in output and NEW["redis_sentinel_password"] not in output
        assert find_accepting_servers(NEW) == all_servers
        assert find_accepting_servers(old) == set()

        # Interrupt the reverse rotation after the instances have dropped the passwords, but before the Sentinels do.
        playbook.kill_when(
            lambda: find_accepting_servers(NEW) == {"sentinel"},
            rotation | grace_period,
            WITH_SESSIONS_APP,
            name="redis_rotate",
        )
        # Restarting every application replaces the default grace period of five minutes.
        rotate({"app_env_restart": "touch /run/restarted"})
    for application in (cache_app, sessions_app):
        assert application.errors == [] and application.connections > 20
        application.host.check_output("rm /run/restarted")
    assert find_accepting_servers(NEW) == set()

    refused = rotate({}, fails=True)
    assert refused.changed == 0
    assert Message("REDIS_ROTATION_PASSWORD_UNCHANGED", "cache") in refused.messages
