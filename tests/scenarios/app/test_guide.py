"""The checks from the setup guide, file permissions and conflict detection for the example application."""

import os
import subprocess

import httpx
import instances
import nodes
from chat_load import Chatting
from messages import Message
from waiting import wait_for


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
    host, unit = next(iter(hosts.values())), "/etc/systemd/system/chat.service"
    host.run(f"mv {unit} /root; printf '[Service]\\nExecStart=/usr/bin/nc -l 9\\n' > {unit}")
    try:
        run = playbook.run(fails=True)
    finally:
        host.run(f"mv /root/chat.service {unit}")
    assert Message("UNIT_FILE_OVERRIDDEN", unit, ["/usr/bin/nc", "chat.service"]) in run.messages
    assert run.changed == 0


def test_app_install_refuses_tables_owned_by_another_database_role(playbook, inventory):
    coordinator = nodes.get_coordinator(nodes.read_nodes(inventory))
    owner = coordinator.value("SELECT tableowner FROM pg_tables WHERE tablename = 'messages'")
    coordinator.execute("ALTER TABLE messages OWNER TO postgres")
    try:
        run = playbook.run(fails=True)
    finally:
        coordinator.execute(f"ALTER TABLE messages OWNER TO {owner}")
    assert Message("APP_TABLES_WRONG_OWNER", f"ALTER TABLE messages OWNER TO {owner}") in run.messages
