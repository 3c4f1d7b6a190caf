"""Chat users get correct responses while Redis, Citus and the application change, fail and recover."""

from concurrent.futures import ThreadPoolExecutor

import faults
import httpx
import instances
import nodes
from chat_load import Chatting
from messages import Message
from waiting import wait_for

TIMEOUT_SECONDS = 120
# Leaves most of the CPU to a playbook that runs at the same time.
LIGHT_LOAD = {"pairs": 2, "pause": 0.3, "health_interval": 0.25}


def test_app_stays_available_during_switchover(urls, playbook):
    with Chatting(urls, **LIGHT_LOAD) as chat:
        chat.wait_for_reads()
        playbook.run({"cistern_target": "cache"}, name="redis_switchover")
        wait_for(lambda: chat.status() == {"ok"}, TIMEOUT_SECONDS)
        chat.wait_for_reads()
    assert chat.seconds_in_status("down") == 0


def test_app_stays_available_when_primary_is_killed(urls, all_instances, primary):
    with Chatting(urls) as chat:
        chat.wait_for_reads()
        wait_for(lambda: chat.status() == {"ok"}, TIMEOUT_SECONDS)
        before = {url: len(chat.states[url]) - 1 for url in urls}
        faults.kill_service(primary, stays_down=True)
        # Check the history: the degraded state may be over before a busy machine polls it.
        wait_for(
            lambda: all("degraded" in dict(chat.states[url][before[url] :]).values() for url in urls), TIMEOUT_SECONDS
        )
        chat.wait_for_reads()
        wait_for(lambda: chat.status() == {"ok"}, TIMEOUT_SECONDS)
        chat.wait_for_reads()
        faults.restart_killed_service(primary)
        wait_for(lambda: primary.role() == "slave", TIMEOUT_SECONDS)
        chat.wait_for_reads()
    assert chat.seconds_in_status("down") == 0


def test_app_stays_available_when_all_redis_servers_stop_and_return_empty(urls, all_instances):
    # With more users than pooled connections, a busy machine exceeds the pool timeout while the cache is down.
    with Chatting(urls, **LIGHT_LOAD) as chat:
        chat.wait_for_reads()
        # A failover between two stops would make the members diverge, and the start guard would block one of them.
        [primary] = instances.list_primaries(all_instances)
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda each: each.run(f"systemctl stop {each.unit}"), all_instances.values()))
        wait_for(lambda: chat.status() == {"degraded"}, TIMEOUT_SECONDS)
        chat.wait_for_reads()
        for each in sorted(all_instances.values(), key=lambda each: each is not primary):
            each.run(f"systemctl start {each.unit}")
        wait_for(lambda: chat.status() == {"ok"}, TIMEOUT_SECONDS)
        instances.list_primaries(all_instances)[0].redis().flushall()
        chat.wait_for_reads()
    assert chat.seconds_in_status("down") == 0


def test_app_returns_correct_data_or_503_during_database_restart(urls, inventory):
    """The database is the source of truth, so requests during its restart may have to be retried."""
    coordinator = nodes.get_coordinator(nodes.read_nodes(inventory))
    with Chatting(urls) as chat:
        chat.wait_for_reads()
    user = chat.pairs[0].users[0]
    before = httpx.get(f"{urls[0]}/conversations", headers=user.headers, timeout=20).json()
    coordinator.run(f"systemctl --no-block restart {coordinator.unit}")
    responses = [httpx.get(f"{url}/conversations", headers=user.headers, timeout=20) for url in urls * 40]
    assert {response.status_code for response in responses} <= {200, 503}
    assert all(response.json() == before for response in responses if response.status_code == 200)
    for url in urls:
        wait_for(lambda url=url: httpx.get(f"{url}/health", timeout=20).json()["status"] == "ok", TIMEOUT_SECONDS)


def test_app_stays_available_during_its_own_upgrade(urls, playbook, hosts):
    """Hosts restart one at a time, and socket activation queues requests in the meantime."""
    assert playbook.run().changed == 0
    for host in hosts.values():
        host.run("install --directory /opt/next /opt/next/0123456789ab /opt/next/of-others")
        # Converge has covered the installation of the libraries; reuse them.
        host.check_output("cd /opt/chat && cp --archive --link --parents */venv /opt/next")
    with Chatting(urls, **LIGHT_LOAD) as chat:
        chat.wait_for_reads()
        # Another installation directory counts as a new release.
        run = playbook.run({"__app_example_dir": "/opt/next"})
        assert all(Message("UNIT_RESTART", "chat.service") in run.steps(host) for host in hosts)
        chat.wait_for_reads()
    assert chat.seconds_in_status("down") == 0
    assert {host.check_output("ls /opt/next | wc -l").strip() for host in hosts.values()} == {"2"}


def test_app_listens_on_the_new_port_after_a_port_change(urls, playbook):
    """The first run also returns both hosts to the original release."""
    playbook.run({"app_example_port": 8080})
    assert [httpx.get(url.replace(":8000", ":8080") + "/health", timeout=60).status_code for url in urls] == [200, 200]
    playbook.run()


def test_app_stays_available_during_password_rotation(urls, playbook, all_instances):
    original = next(iter(all_instances.values())).vars["redis_password"]
    with Chatting(urls, **LIGHT_LOAD) as chat:
        chat.wait_for_reads()
        for secret in ("another#throw-away$`x`", original):
            new = {"redis_password": secret, "cistern_target": "cache", "redis_rotate_grace_seconds": 5}
            playbook.run(new, name="redis_rotate")
            chat.wait_for_reads()
        wait_for(lambda: chat.status() == {"ok"}, TIMEOUT_SECONDS)
    assert chat.seconds_in_status("down") == 0
