"""The recipes of docs/applications/recipes.md have the effects that the page describes."""

import shlex
import subprocess

import doc_pages
import instances
import pytest
import redis
import yaml
from waiting import wait_for

PASSWORD = "throw-away-of-the-recipes"
PAGE = doc_pages.text_of(doc_pages.ROOT / "docs/applications/recipes.md")
CACHE, QUEUE, SOCKET, PHP, *_CLIENTS = (found["text"] for found in doc_pages.FENCED.finditer(PAGE))
MEGABYTE = "x" * (1 << 20)


@pytest.fixture(scope="module")
def server(all_instances, playbook):
    instance = all_instances["ubuntu-facts"]
    yield instance
    removal = {"redis_users": [{"name": "app", "state": "absent"}], "cistern_confirm": instance.name}
    playbook.run(removal, ["--limit", instance.name])


@pytest.fixture
def apply(server, playbook, override):
    def run(recipe):
        # The confirmation allows the switch from one recipe to another.
        variables = {"vault_app_password": PASSWORD, "cistern_confirm": server.name}
        return playbook.run(variables, [*override([server.name], yaml.safe_load(recipe)), "--limit", server.name])

    return run


def connect(server):
    return server.redis(PASSWORD, username="app")


def is_up(server):
    try:
        return server.redis().ping()
    except RuntimeError:  # SSH is not available yet.
        return False


def test_full_cache_evicts_keys(server, apply):
    apply(CACHE)
    client = connect(server)
    for number in range(200):
        client.setrange(number, len(MEGABYTE), "x")
    assert 0 < client.dbsize() < 200 and client.exists(199)


def test_full_queue_rejects_jobs_and_keeps_them_across_a_crash(server, apply):
    apply(QUEUE)
    client, accepted = connect(server), 0
    with pytest.raises(redis.exceptions.OutOfMemoryError):
        for _ in range(200):
            accepted = client.lpush("jobs", MEGABYTE)
    pid = server.pid()
    server.run(f"kill -KILL {pid}")
    wait_for(lambda: server.pid() != pid and is_up(server), 120)
    assert connect(server).llen("jobs") == accepted > 0


def test_php_uses_the_socket_after_a_restart_and_a_reboot_and_cannot_read_the_files(server, apply, all_instances):
    def run_php(password=PASSWORD):
        php = f"echo {shlex.quote(PHP)} | REDIS_PASSWORD={password} runuser -u www-data -- php"
        # PHP exits with 255 after an exception, which looks like a failure of SSH.
        return server.host.run("sh -c %s", f"{php} || echo failed").stdout

    apply(SOCKET)
    server.run("apt-get update && apt-get install --yes --no-install-recommends php-cli php-redis")
    assert run_php() == "hello" and "failed" in run_php("wrong")
    for path in (server.conf, server.vars["redis_data_dir"]):
        assert server.host.run(f"runuser -u www-data -- test -e {path} -a -r {path}").failed
    server.run(f"systemctl restart {server.unit}")
    assert run_php() == "hello"

    instances.close_tunnels(all_instances)
    reboot = [instances.ROOT / "lab/podman", "restart", "--time", "30", server.vars["lab_container"]]
    subprocess.run(reboot, check=True, capture_output=True)
    wait_for(lambda: is_up(server), 120)
    assert run_php() == "hello"
