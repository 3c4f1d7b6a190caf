"""The example application: the setup guide's checks, and correct responses while its servers change and fail.

This file runs last: its load changes the statistics that the doctor reads, and it does not revert its changes.
"""

import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

import faults
import httpx
import instances
import pytest
from chat_load import Chatting
from messages import Message
from waiting import wait_for

TIMEOUT_SECONDS = 120
# Leaves most of the CPU to a playbook that runs at the same time.
LIGHT_LOAD = {"pairs": 2, "pause": 0.3, "health_interval": 0.25}
ONE_HOST = ["--limit", "watch1"]
NEW_PASSWORDS = {
    "redis_password": "another#throw-away$`x`",
    "redis_users": [{"name": "chat", "cache": True, "rules": "+eval", "password": 'another#5 of "the" chat'}],
}


@pytest.fixture(scope="module")
def hosts(app_machines):
    return {each.name: each.host for each in app_machines}


@pytest.fixture(scope="module")
def urls(app_machines):
    found = [f"http://{each.address}:8000" for each in app_machines]
    wait_until_healthy(found)
    return found


def wait_until_healthy(urls):
    for url in urls:
        wait_for(lambda url=url: httpx.get(f"{url}/health", timeout=20).json()["status"] == "ok", TIMEOUT_SECONDS)


def test_chat_page_works_in_a_browser(urls):
    """Run the example's own browser test from the controller against the deployed application."""
    command = [instances.ROOT / "examples/chat/tests/run", "tests/test_page.py"]
    done = subprocess.run(command, env={**os.environ, "CHAT_URL": urls[0]}, capture_output=True, text=True, check=False)
    assert done.returncode == 0 and "1 passed" in done.stdout, done.stdout + done.stderr


def test_app_endpoints_use_the_cache_and_require_authentication(urls, primary):
    without_password = primary.host.run("redis-cli ping")
    assert "NOAUTH" in without_password.stdout + without_password.stderr
    assert primary.redis().ping()
    with Chatting(urls) as chat:
        chat.wait_for_reads()
        [user, other] = chat.pairs[0].users
        for url in urls:
            with httpx.Client(base_url=url, headers=user.headers, timeout=20) as client:
                assert client.get("/health").json() == {"status": "ok", "database": "ok", "cache": "ok"}
                stats = client.get("/cache/stats").json()
                assert stats["primary"] == [f"{primary.address}:{primary.port}"] and stats["hit_rate"] > 0
                assert stats["families"]["unread_count"]["hits"] > 0 and stats["used_memory"] > 0
                for path in ("/conversations", "/unread-count"):
                    assert client.get(path).status_code == 200
                    # The simulated users' messages may invalidate the key between two requests.
                    wait_for(lambda path=path: "cache" in client.get(path).headers["server-timing"])
                assert [each["user_id"] for each in client.get("/conversations").json()] == [other.id]
                # Unauthorized requests are rejected.
                assert client.get(f"/conversations/{other.id}/{other.id + 9**9}/messages").status_code == 403
                assert httpx.get(f"{url}/conversations").status_code == 401
    with primary.redis().monitor() as commands:
        httpx.get(f"{urls[0]}/unread-count", headers=user.headers)
        assert any(f"unread_count:{user.id}" in each["command"] for each in commands.listen())


def test_app_secrets_are_private_and_service_is_sandboxed(hosts, all_instances):
    secrets = [
        each.vars[name] for each in all_instances.values() for name in ("redis_password", "redis_sentinel_password")
    ]
    for host in hosts.values():
        for path in ("/srv/app/.env", "/srv/app/cache-policy.json"):
            assert host.run(f"runuser -u chat -- cat {path}").stdout
            assert host.run(f"runuser -u ops -- cat {path}").stdout == ""
        assert host.check_output("ps -o user= -p $(systemctl show --property MainPID --value chat)").strip() == "chat"
        seen = host.check_output("ps -ewwo args; journalctl --no-pager --unit chat; cat /etc/systemd/system/chat.*")
        assert [secret for secret in (*secrets, "#4", "#3") if secret in seen] == []
        # The service cannot modify its code, and its unit is hardened.
        assert host.run("runuser -u chat -- touch /opt/chat/x").rc != 0
        level = host.run("systemd-analyze security chat.service").stdout.split("chat.service:")[1].split()[0]
        assert float(level) < 2


def test_app_install_refuses_to_replace_an_unrelated_systemd_unit(playbook, hosts):
    """A unit with the same name fails the run before any change."""
    host, unit = hosts["watch1"], "/etc/systemd/system/chat.service"
    host.run(f"mv {unit} /root; printf '[Service]\\nExecStart=/usr/bin/nc -l 9\\n' > {unit}")
    try:
        run = playbook.run(options=ONE_HOST, name="app", fails=True)
    finally:
        host.run(f"mv /root/chat.service {unit}")
    assert Message("UNIT_FILE_OVERRIDDEN", unit, ["/usr/bin/nc", "chat.service"]) in run.messages
    assert run.changed == 0


def test_app_install_refuses_tables_owned_by_another_database_role(playbook, coordinator):
    owner = coordinator.value("SELECT tableowner FROM pg_tables WHERE tablename = 'messages'")
    coordinator.execute("ALTER TABLE messages OWNER TO postgres")
    try:
        run = playbook.run(options=ONE_HOST, name="app", fails=True)
    finally:
        coordinator.execute(f"ALTER TABLE messages OWNER TO {owner}")
    assert Message("APP_TABLES_WRONG_OWNER", f"ALTER TABLE messages OWNER TO {owner}") in run.messages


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


def test_app_returns_correct_data_or_503_during_database_restart(urls, coordinator):
    """The database is the source of truth, so requests during its restart may have to be retried."""
    with Chatting(urls) as chat:
        chat.wait_for_reads()
    user = chat.pairs[0].users[0]
    before = httpx.get(f"{urls[0]}/conversations", headers=user.headers, timeout=20).json()
    coordinator.run(f"systemctl --no-block restart {coordinator.unit}")
    responses = [httpx.get(f"{url}/conversations", headers=user.headers, timeout=20) for url in urls * 40]
    assert {response.status_code for response in responses} <= {200, 503}
    assert all(response.json() == before for response in responses if response.status_code == 200)
    wait_until_healthy(urls)


def test_app_stays_available_during_its_own_upgrade(urls, playbook, hosts):
    """Hosts restart one at a time, and socket activation queues requests in the meantime."""
    assert playbook.run(name="app").changed == 0
    for host in hosts.values():
        host.run("install --directory /opt/next /opt/next/0123456789ab /opt/next/of-others")
        # Converge has covered the installation of the libraries; reuse them.
        host.check_output("cd /opt/chat && cp --archive --link --parents */venv /opt/next")
    with Chatting(urls, **LIGHT_LOAD) as chat:
        chat.wait_for_reads()
        # Another installation directory counts as a new release.
        run = playbook.run({"__app_example_dir": "/opt/next"}, name="app")
        assert all(Message("UNIT_RESTART", "chat.service") in run.steps(host) for host in hosts)
        chat.wait_for_reads()
    assert chat.seconds_in_status("down") == 0
    assert {host.check_output("ls /opt/next | wc -l").strip() for host in hosts.values()} == {"2"}


def test_app_stays_available_during_password_rotation(urls, playbook):
    with Chatting(urls, **LIGHT_LOAD) as chat:
        chat.wait_for_reads()
        playbook.run({**NEW_PASSWORDS, "cistern_target": "cache", "redis_rotate_grace_seconds": 5}, name="redis_rotate")
        chat.wait_for_reads()
        wait_for(lambda: chat.status() == {"ok"}, TIMEOUT_SECONDS)
    assert chat.seconds_in_status("down") == 0


def test_app_listens_on_the_new_port_after_a_port_change(playbook, machines):
    """The run also returns the host to the original release."""
    playbook.run({**NEW_PASSWORDS, "app_example_port": 8080}, ONE_HOST, name="app")
    assert httpx.get(f"http://{machines['watch1'].address}:8080/health", timeout=60).status_code == 200
