"""Exporters that other hosts can reach are reported, and do not give their passwords away."""

import shlex
import subprocess

import doctor_run
import instances
import pytest
from messages import Message

CONNECT = "timeout 5 bash -c '< /dev/tcp/{}/9121'"
# Asks an exporter to connect to a listener, which requests a password as PostgreSQL would. Prints what it receives.
STEAL = r"""
import contextlib, socket, sys, threading, urllib.parse, urllib.request
listener, received = socket.create_server(("127.0.0.1", 0)), []
def serve():
    while True:
        with listener.accept()[0] as client, contextlib.suppress(OSError):
            client.settimeout(1)
            received.append(client.recv(4096))
            client.sendall(b"R\0\0\0\x08\0\0\0\x03" if received[-1].startswith(b"\0") else b"+OK\r\n")
            received.append(client.recv(4096))
threading.Thread(target=serve, daemon=True).start()
for target in sys.argv[2:]:
    query = urllib.parse.urlencode({"target": target.format(f"127.0.0.1:{listener.getsockname()[1]}")})
    with contextlib.suppress(OSError):
        urllib.request.urlopen(f"{sys.argv[1]}?{query}", timeout=60).read()
print(b"".join(received).hex())
"""


def capture(host, url, *targets):
    return bytes.fromhex(host.run(shlex.join(["python3", "-c", STEAL, url, *targets])))


def test_redis_exporter_sends_no_password_to_another_target(all_instances):
    server = next(iter(all_instances.values()))
    real = f"{server.address}:{server.port}"
    targets = ("{}", "redis://{}", "redis://cistern-exporter@{}", f"redis://{real}@{{}}", f"redis://{{}}#{real}")
    received = capture(server, f"http://{server.address}:9121/scrape", *targets)
    assert received and server.run("cat /etc/cistern/cistern-exporter.password").encode() not in received
    assert b"AUTH" not in received


def test_postgresql_exporter_sends_no_password_to_another_target(coordinator):
    url = f"http://{coordinator.address}:9187"
    if coordinator.host.run("grep -qa 'target is required' /usr/bin/prometheus-postgres-exporter").failed:
        pytest.skip("this version of the exporter has no /probe")
    received = capture(coordinator, f"{url}/probe", "postgresql://{}/chat?sslmode=disable")
    # A PasswordMessage with an empty password.
    assert b"p\0\0\0\x05\0" in received


def test_exposed_exporters_are_reported_until_the_firewall_protects_them(playbook, inventory, all_instances, tmp_path):
    server, peer, *_others = all_instances.values()

    def is_reachable():
        return peer.host.run(CONNECT.format(server.address)).succeeded

    def check_reports(variables):
        run = playbook.run(variables, name="monitoring")
        assert (Message("MONITORING_EXPORTER_EXPOSED", server.name, 9121) in run.messages) == is_reachable()
        found = doctor_run.run_doctor(playbook, inventory, tmp_path / "doctor.json")
        assert (("MONITORING_EXPORTER_EXPOSED", server.name) in found.of("warning")) == is_reachable()
        return found

    found = check_reports({})
    # systemd's IP filter works in some containers.
    if is_reachable():
        try:
            # The tests have connections to Redis from the controller.
            command = f"{found.get_fix('MONITORING_EXPORTER_EXPOSED', server.name)} -e firewall_on_blocked_clients=drop"
            subprocess.run(command, shell=True, cwd=instances.ROOT, check=True)
            assert not is_reachable()
            check_reports({"cistern_firewall": True})
        finally:
            playbook.run({"cistern_firewall": False}, name="firewall")
