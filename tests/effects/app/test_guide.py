"""What the guide lets its reader try, on what the playbooks have made, and who may read what of it."""

import os
import subprocess

import httpx
import instances
import nodes
from chatting import Chatting
from messages import Message


def test_the_page_in_a_browser(urls):
    """The test of the example itself, whose browser is on this machine."""
    command = [instances.ROOT / "examples/chat/tests/run", "tests/test_page.py"]
    done = subprocess.run(command, env={**os.environ, "CHAT_URL": urls[0]}, capture_output=True, text=True, check=False)
    assert done.returncode == 0 and "1 passed" in done.stdout, done.stdout + done.stderr


def test_the_endpoints_and_the_server(urls, primary):
    without_password = primary.host.run("redis-cli ping")
    assert "NOAUTH" in without_password.stdout + without_password.stderr
    assert primary.redis().ping()
    with Chatting(urls) as people:
        people.go_on()
        [someone, other] = people.pairs[0].users
        for url in urls:
            with httpx.Client(base_url=url, headers=someone.headers, timeout=20) as client:
                assert client.get("/health").json() == {"status": "ok", "database": "ok", "cache": "ok"}
                stats = client.get("/cache/stats").json()
                assert stats["primary"] == [f"{primary.address}:{primary.port}"] and stats["hit_rate"] > 0
                assert stats["families"]["unread_count"]["hits"] > 0 and stats["used_memory"] > 0
                for path in ("/conversations", "/unread-count"):
                    assert client.get(path).status_code == 200
                    assert "cache" in client.get(path).headers["server-timing"]
                assert [each["user_id"] for each in client.get("/conversations").json()] == [other.id]
                # what a stranger asks for
                assert client.get(f"/conversations/{other.id}/{other.id + 9**9}/messages").status_code == 403
                assert httpx.get(f"{url}/conversations").status_code == 401
    with primary.redis().monitor() as commands:
        httpx.get(f"{urls[0]}/unread-count", headers=someone.headers)
        assert any(f"unread_count:{someone.id}" in each["command"] for each in commands.listen())


def test_its_files_are_read_by_itself_alone(hosts, everyone):
    secrets = [each.vars[name] for each in everyone.values() for name in ("redis_password", "redis_sentinel_password")]
    for host in hosts.values():
        for path in ("/srv/app/.env", "/srv/app/cache-policy.json"):
            assert host.run(f"runuser -u chat -- cat {path}").stdout
            assert host.run(f"runuser -u ops -- cat {path}").stdout == ""
        assert host.check_output("ps -o user= -p $(systemctl show --property MainPID --value chat)").strip() == "chat"
        seen = host.check_output("ps -ewwo args; journalctl --no-pager --unit chat; cat /etc/systemd/system/chat.*")
        assert [secret for secret in (*secrets, "#4", "#3") if secret in seen] == []
        # it may not write where its code is, nor do what its unit does not need
        assert host.run("runuser -u chat -- touch /opt/chat/x").rc != 0
        level = host.run("systemd-analyze security chat.service").stdout.split("chat.service:")[1].split()[0]
        assert float(level) < 2


def test_a_service_of_somebody_else_stays(playbook, hosts):
    """One of the same name: the run ends before it has changed anything."""
    host, unit = next(iter(hosts.values())), "/etc/systemd/system/chat.service"
    host.run(f"mv {unit} /root; printf '[Service]\\nExecStart=/usr/bin/nc -l 9\\n' > {unit}")
    try:
        run = playbook.run(fails=True)
    finally:
        host.run(f"mv /root/chat.service {unit}")
    assert Message("UNIT_FILE_OVERRIDDEN", unit, ["/usr/bin/nc", "chat.service"]) in run.messages
    assert run.changed == 0


def test_tables_of_another_role_are_no_tables_of_the_chat(playbook, inventory):
    coordinator = nodes.coordinator_of(nodes.read(inventory))
    owner = coordinator.value("SELECT tableowner FROM pg_tables WHERE tablename = 'messages'")
    coordinator.execute("ALTER TABLE messages OWNER TO postgres")
    try:
        run = playbook.run(fails=True)
    finally:
        coordinator.execute(f"ALTER TABLE messages OWNER TO {owner}")
    assert Message("APP_TABLES_WRONG_OWNER", f"ALTER TABLE messages OWNER TO {owner}") in run.messages
