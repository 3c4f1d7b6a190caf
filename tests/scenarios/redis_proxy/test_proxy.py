"""The Redis proxy, as clients without Sentinel support use it. The tests run in order."""

import contextlib
import json

import faults
import pytest
import redis
from monitoring import FETCH
from proxied import QUEUE_PORT, READ_PORT, Proxied
from waiting import wait_for

UNIT, CONFIG = "cistern-redis-proxy.service", "/etc/cistern-redis-proxy/haproxy.cfg"
OWN_PLAY = "../molecule/redis_proxy/own_play"
DESCRIBE_OTHER_HAPROXY = "(systemctl show --property MainPID haproxy; cat /etc/haproxy/haproxy.cfg)"
NEW_PASSWORDS = {"redis_password": "throw-away-3-of-molecule", "redis_sentinel_password": "throw-away-4-of-molecule"}


@pytest.fixture(scope="module")
def proxied(inventory):
    with contextlib.closing(Proxied(inventory)) as found:
        yield found


def test_listeners_reach_the_primaries_and_a_replica(proxied):
    assert proxied.find_server().role() == proxied.find_server(QUEUE_PORT).role() == "master"
    assert proxied.find_server(READ_PORT).role() == "slave"
    for app in proxied.apps.values():
        assert not app.host.service("haproxy").is_running and not app.host.service("haproxy").is_enabled
        assert app.host.run(f"runuser -u nobody -- cat {CONFIG}").failed
        assert proxied.password not in app.run(f"cat {CONFIG}")


def test_login_of_the_checks_cannot_access_keys(proxied):
    password = proxied.apps["app1"].run(f"grep -m1 -o 'AUTH cistern-proxy [0-9a-f]*' {CONFIG}").split()[-1]
    client = redis.Redis(
        "127.0.0.1", proxied.ports[QUEUE_PORT], username="cistern-proxy", password=password, protocol=2
    )
    assert client.ping()
    for command in (["GET", "a"], ["SET", "a", 1], ["CONFIG", "GET", "*"]):
        with pytest.raises(redis.exceptions.NoPermissionError):
            client.execute_command(*command)


def test_port_in_use_is_refused(playbook, proxied):
    app = proxied.apps["app1"]
    # The packaged unit mounts /dev/log, which the test hosts lack.
    app.run("sed /^BindReadOnlyPaths/d /lib/systemd/system/haproxy.service > /etc/systemd/system/haproxy.service")
    app.run("systemctl daemon-reload")
    app.run("printf 'listen other\\n bind 127.0.0.1:7000\\n' >> /etc/haproxy/haproxy.cfg; systemctl start haproxy")
    app.run(f"{DESCRIBE_OTHER_HAPROXY} > /root/other-haproxy")
    listeners = {"redis_proxy_listeners": [{"deployment": "cache", "port": 7000}]}
    run = playbook.run(listeners, ["--limit", "app1"], fails=True, name="redis_proxy")
    assert "[HOST_PORT_IN_USE]" in run.output and not run.changed


def test_server_with_another_name_is_rejected_and_the_doctor_reports_it(playbook, proxied):
    playbook.run(name="app_env")
    app = proxied.apps["app1"]
    app.run("grep -x 'REDIS_URL=redis://.*:.*@127.0.0.1:6379/0' /srv/app/.env")
    app.run(f"cp -a {CONFIG} /root/saved; sed -i s/verifyhost\\ .cache./verifyhost\\ \\'other/ {CONFIG}")
    app.run(f"systemctl reload {UNIT}")
    wait_for(lambda: proxied.find_server() is None, 30)
    output = playbook.run(options=["--limit", "app"], fails=True, name="doctor").output
    assert "REDIS_PROXY_NO_PRIMARY" in output
    app.run(f"cp -a /root/saved {CONFIG}; systemctl reload {UNIT}")
    wait_for(proxied.find_server, 30)


def test_switchover_without_sentinel_moves_the_connections(playbook, proxied):
    playbook.run({"cistern_target": "queue", "redis_switchover_to": "queue2"}, name="redis_switchover")
    wait_for(lambda: proxied.find_server(QUEUE_PORT) is proxied.servers["queue2"], 30)


def test_busy_primary_keeps_its_connections(proxied):
    """With the default busy-reply-threshold, the server is silent for 5 s before it replies BUSY."""
    client = proxied.connect(QUEUE_PORT, seconds=30)
    identity = client.client_id()
    assert client.eval("local t = redis.call('TIME')[1] while redis.call('TIME')[1] - t < 9 do end return 1", 0) == 1
    assert client.client_id() == identity


def test_two_primaries_without_sentinel_are_refused(proxied):
    rival, primary = proxied.servers["queue3"].direct(), proxied.servers["queue2"]
    rival.replicaof("NO", "ONE")
    wait_for(lambda: proxied.find_server(QUEUE_PORT) is None, 30)
    rival.replicaof(primary.address, primary.port)
    wait_for(lambda: proxied.find_server(QUEUE_PORT) is primary, 30)


def test_primary_without_a_majority_loses_its_connections_and_gets_no_new_ones(proxied):
    old = proxied.find_server()
    subscriber = proxied.connect().pubsub()
    subscriber.subscribe("news")
    assert subscriber.get_message(timeout=5)
    connection = subscriber.connection
    # The server stays reachable for the proxy, and keeps reporting role:master.
    faults.partition_host(old, [each for each in proxied.caches.values() if each is not old])
    try:
        with pytest.raises(redis.ConnectionError):
            connection.read_response(timeout=90)
        wait_for(lambda: proxied.find_server() not in (None, old), 30)
        assert old.role() == "master"
        assert old not in [proxied.find_server() for _attempt in range(20)]
    finally:
        faults.heal_partition(old)
    proxied.wait_until_healthy()


@pytest.mark.parametrize("is_reloaded", [False, True], ids=["running", "reloaded"])
def test_busy_connections_are_closed_when_the_primary_drops_its_packets(proxied, is_reloaded):
    old = wait_for(proxied.find_server, 60)
    clients = [proxied.connect(seconds=120).pubsub() for _ in range(5)]
    for client in clients:
        client.subscribe("news")
        assert client.get_message(timeout=30)
    if is_reloaded:
        proxied.apps["app1"].run(f"systemctl reload {UNIT}")
    faults.partition_host(old)
    try:
        # Unacknowledged data keeps TCP keepalives from ending a connection.
        for client in clients:
            client.connection.send_command("PING")
        for client in clients:
            with pytest.raises(redis.ConnectionError):
                client.connection.read_response()
        wait_for(lambda: proxied.find_server() not in (None, old), 90)
    finally:
        faults.heal_partition(old)
    proxied.wait_until_healthy()


def test_own_play_updates_the_proxies_and_refuses_a_dead_or_excluded_one_that_it_needs(playbook, proxied):
    """The servers of `queue` move towards mTLS and back, one step per run."""
    tls = {"queue_tls": "required"}
    faults.power_off(proxied.apps["app2"])
    try:
        assert "[PROXY_UNREACHABLE]" in playbook.run(fails=True, name=OWN_PLAY).output
        # The limit excludes a dead and a running proxy. The first step only adds the TLS port, which neither uses yet.
        assert playbook.run(tls, ["--limit", "queue"], name=OWN_PLAY).changed
    finally:
        faults.power_on(proxied.apps["app2"])
    assert proxied.find_server(QUEUE_PORT)
    refused = playbook.run(tls, ["--limit", "queue"], fails=True, name=OWN_PLAY)
    assert "[PROXY_EXCLUDED]" in refused.output and not refused.changed
    assert playbook.run(tls, name=OWN_PLAY).changed
    assert proxied.find_server(QUEUE_PORT)
    for app in proxied.apps.values():
        assert "queue.crt" in app.run(f"cat {CONFIG}")
    list_workers = f"pgrep --parent $(systemctl show --property MainPID --value {UNIT})"
    for _step in range(2):
        # The connections of a draining worker would keep the TLS port open.
        wait_for(lambda: all(len(app.run(list_workers).split()) == 1 for app in proxied.apps.values()), 60)
        playbook.run(name=OWN_PLAY)
        assert proxied.find_server(QUEUE_PORT)
    assert not playbook.run(name=OWN_PLAY).changed


def test_prometheus_alerts_on_a_stopped_proxy_and_on_one_without_a_primary(playbook, proxied):
    playbook.run({"cistern_monitoring": True, "monitoring_scrape_interval": "5s"}, name="site")
    prometheus, other = proxied.apps["app1"], proxied.apps["app2"]

    def fetch(host, url):
        return host.host.run("python3 -c %s %s", FETCH, url)

    def list_alerts():
        found = json.loads(fetch(prometheus, "http://127.0.0.1:9090/api/v1/alerts").stdout)["data"]["alerts"]
        labels = [each["labels"] for each in found if each["labels"]["alertname"].startswith("Proxy")]
        return {(each["alertname"], each["instance"], each.get("deployment")) for each in labels}

    assert fetch(prometheus, f"http://{other.address}:8405/metrics").succeeded
    assert fetch(other, f"http://{prometheus.address}:8405/metrics").failed
    other.run(f"systemctl stop {UNIT}")
    prometheus.run("nft add table inet test; nft 'add chain inet test out { type filter hook output priority 0; }'")
    prometheus.run(f"nft add rule inet test out oif != lo tcp dport {QUEUE_PORT} drop")
    try:
        wait_for(lambda: list_alerts() == {("ProxyDown", "app2", None), ("ProxyNoPrimary", "app1", "queue")}, 120)
    finally:
        prometheus.run("nft delete table inet test")
        other.run(f"systemctl start {UNIT}")
    wait_for(lambda: not list_alerts(), 120)
    playbook.run({"cistern_target": "all", "cistern_monitoring": True}, name="monitoring_remove")


def test_rotation_reloads_the_proxy(playbook, proxied):
    rotation = {"cistern_target": "cache,queue", "redis_rotate_grace_seconds": 0}
    playbook.run({**rotation, **NEW_PASSWORDS}, name="redis_rotate")
    proxied.password = NEW_PASSWORDS["redis_password"]
    assert proxied.find_server() and proxied.find_server(QUEUE_PORT)


def test_removal_updates_the_proxy(playbook, proxied):
    app = proxied.apps["app1"]
    refused = playbook.run({"cistern_target": "queue2", **NEW_PASSWORDS}, fails=True, name="redis_remove")
    assert "[REDIS_REMOVAL_IS_PRIMARY]" in refused.output and not refused.changed
    assert "queue2" in app.run(f"cat {CONFIG}")
    playbook.run({"cistern_target": "queue3", **NEW_PASSWORDS}, name="redis_remove")
    assert "queue3" not in app.run(f"cat {CONFIG}") and proxied.find_server(QUEUE_PORT)
    playbook.run({"cistern_target": "queue", "cistern_confirm": "queue", **NEW_PASSWORDS}, name="redis_remove")
    assert "queue" not in app.run(f"cat {CONFIG}") and proxied.find_server()


def test_empty_list_removes_the_proxy_and_no_run_has_touched_the_other_haproxy(playbook, proxied):
    playbook.run({"redis_proxy_listeners": []}, name="redis_proxy")
    app = proxied.apps["app1"]
    assert not app.host.service(UNIT).is_running and app.run("ls /etc/cistern-redis-proxy") == ""
    assert app.host.service("haproxy").is_running
    assert app.run(DESCRIBE_OTHER_HAPROXY) == app.run("cat /root/other-haproxy")
