"""What people notice who chat while the data tier changes, fails and comes back: nothing wrong, nobody refused."""

import faults
import httpx
import instances
import nodes
from chatting import Chatting
from messages import Message
from waiting import wait_for

TIMEOUT_SECONDS = 120
# Leaves most of the CPU to a playbook that runs at the same time.
LIGHT_LOAD = {"pairs": 2, "pause": 0.3, "health_interval": 0.25}


def test_a_planned_switchover(urls, playbook):
    with Chatting(urls, **LIGHT_LOAD) as people:
        people.go_on()
        playbook.run({"redis_failover": "cache"}, name="redis_failover")
        wait_for(lambda: people.status() == {"ok"}, TIMEOUT_SECONDS)
        people.go_on()
    assert people.spent("down") == 0


def test_a_primary_that_is_killed(urls, everyone, primary):
    with Chatting(urls) as people:
        people.go_on()
        wait_for(lambda: people.status() == {"ok"}, TIMEOUT_SECONDS)
        before = {url: len(people.states[url]) - 1 for url in urls}
        faults.kill(primary, stays_down=True)
        # Check the history: the degraded state may be over before a busy machine polls it.
        wait_for(
            lambda: all("degraded" in dict(people.states[url][before[url] :]).values() for url in urls), TIMEOUT_SECONDS
        )
        people.go_on()
        wait_for(lambda: people.status() == {"ok"}, TIMEOUT_SECONDS)
        people.go_on()
        faults.revive(primary)
        wait_for(lambda: primary.role() == "slave", TIMEOUT_SECONDS)
        people.go_on()
    assert people.spent("down") == 0


def test_all_of_redis_is_stopped_and_comes_back_empty(urls, everyone):
    # With more users than pooled connections, a busy machine exceeds the pool timeout while the cache is down.
    with Chatting(urls, **LIGHT_LOAD) as people:
        people.go_on()
        for each in everyone.values():
            each.run(f"systemctl stop {each.unit}")
        wait_for(lambda: people.status() == {"degraded"}, TIMEOUT_SECONDS)
        people.go_on()
        for each in everyone.values():
            each.run(f"systemctl start {each.unit}")
        wait_for(lambda: people.status() == {"ok"}, TIMEOUT_SECONDS)
        instances.primaries(everyone)[0].redis().flushall()
        people.go_on()
    assert people.spent("down") == 0


def test_the_database_is_restarted(urls, inventory):
    """It decides: who asks meanwhile is told to try again, and where that succeeds the answer is right."""
    coordinator = nodes.coordinator_of(nodes.read(inventory))
    with Chatting(urls) as people:
        people.go_on()
    someone = people.pairs[0].users[0]
    before = httpx.get(f"{urls[0]}/conversations", headers=someone.headers, timeout=20).json()
    coordinator.run(f"systemctl --no-block restart {coordinator.unit}")
    answers = [httpx.get(f"{url}/conversations", headers=someone.headers, timeout=20) for url in urls * 40]
    assert {answer.status_code for answer in answers} <= {200, 503}
    assert all(answer.json() == before for answer in answers if answer.status_code == 200)
    for url in urls:
        wait_for(lambda url=url: httpx.get(f"{url}/health", timeout=20).json()["status"] == "ok", TIMEOUT_SECONDS)


def test_a_new_version(urls, playbook, hosts):
    """Host by host, and the socket stays: who comes meanwhile waits."""
    assert playbook.run().changed == 0
    for host in hosts.values():
        host.run("install --directory /opt/next /opt/next/0123456789ab /opt/next/of-others")
        # Converge has covered the installation of the libraries; reuse them.
        host.check_output("cd /opt/chat && cp --archive --link --parents */venv /opt/next")
    with Chatting(urls, **LIGHT_LOAD) as people:
        people.go_on()
        # the release is another one where its folder is
        run = playbook.run({"__app_example_dir": "/opt/next"})
        assert all(Message("UNIT_RESTART", "chat.service") in run.steps(host) for host in hosts)
        people.go_on()
    assert people.spent("down") == 0
    assert {host.check_output("ls /opt/next | wc -l").strip() for host in hosts.values()} == {"2"}


def test_port_change(urls, playbook):
    """The first run also returns both hosts to the original release."""
    playbook.run({"app_example_port": 8080})
    assert [httpx.get(url.replace(":8000", ":8080") + "/health", timeout=60).status_code for url in urls] == [200, 200]
    playbook.run()


def test_a_new_password(urls, playbook, everyone):
    former = next(iter(everyone.values())).vars["redis_password"]
    with Chatting(urls, **LIGHT_LOAD) as people:
        people.go_on()
        for secret in ("another#throw-away$`x`", former):
            new = {"redis_password": secret, "redis_rotate": "cache", "redis_rotate_seconds": 5}
            playbook.run(new, name="redis_rotate")
            people.go_on()
        wait_for(lambda: people.status() == {"ok"}, TIMEOUT_SECONDS)
    assert people.spent("down") == 0
