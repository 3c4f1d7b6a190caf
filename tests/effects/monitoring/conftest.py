"""The machines of the scenario, and who is told of an alert: a server on this machine, where the receiver is said."""

import functools
import http.server
import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

import instances
import monitoring
import nodes
import pytest
from inventory import host_vars_of
from waiting import wait_for


@pytest.fixture(scope="session")
def machines(inventory, everyone):
    return monitoring.read(inventory)


@pytest.fixture(scope="session")
def watch(machines):
    [found] = [machine for machine in machines.values() if machine.watches]
    return found


@pytest.fixture(scope="module")
def secrets(machines, watch):
    """Return the secrets of each machine."""
    [config] = watch.vars["monitoring_receivers"][0]["webhook_configs"]
    found = {name: {} for name in machines}
    found[watch.name]["receiver"] = config["http_config"]["authorization"]["credentials"]
    for name, machine in machines.items():
        if "redis" in machine.groups:
            found[name]["exporter"] = machine.run("cat /etc/cistern/cistern-exporter.password").strip()
            found[name] |= {key: machine.vars[key] for key in ("redis_password", "redis_sentinel_password")}
        if "citus" in machine.groups:
            found[name]["citus"] = machine.vars["citus_password"]
    return found


@pytest.fixture(scope="session")
def coordinator(inventory):
    return nodes.coordinator_of(nodes.read(inventory))


@pytest.fixture
def primary(everyone):
    """The primary, once both replicas are connected."""

    def find_primary():
        links = [each.redis().info("replication").get("master_link_status") for each in everyone.values()]
        return links.count("up") == len(links) - 1 and instances.primaries(everyone)

    [found] = wait_for(find_primary, 120)
    return found


@pytest.fixture(scope="session")
def app_env(playbook):
    """Write the application's .env on watch1 and return its path."""
    playbook.run(name="app_env")
    return "/srv/app/.env"


@pytest.fixture(scope="session")
def wait_for_targets(machines, watch):
    """A function that waits until Prometheus scrapes every target and every server responds to its exporter."""

    def wait():
        deadline = time.monotonic() + 180
        while True:
            try:
                assert watch.targets() == dict.fromkeys(monitoring.wanted_targets(machines, watch), "up")
                assert watch.query("redis_up != 1 or pg_up != 1") == []
                return
            except (RuntimeError, AssertionError):  # SSH or Prometheus may still be starting.
                if time.monotonic() > deadline:
                    raise
                time.sleep(1)

    return wait


@pytest.fixture(scope="session", autouse=True)
def country_count(inventory, coordinator):
    """Create the table that warms the cache after every failover, and return its number of rows."""
    password = host_vars_of(inventory, "redis", "cache", ("cache_warm_password",))["redis1"]["cache_warm_password"]
    if not coordinator.value("SELECT count(*) FROM pg_roles WHERE rolname = 'cache_reader'"):
        coordinator.execute("CREATE TABLE countries (code text PRIMARY KEY, name text)")
        coordinator.execute("SELECT create_distributed_table('countries', 'code')")
        coordinator.execute("INSERT INTO countries SELECT 'c' || n, 'country ' || n FROM generate_series(1, 300) n")
        coordinator.execute(f"CREATE ROLE cache_reader LOGIN PASSWORD '{password}' IN ROLE pg_read_all_data")
    return 300


@pytest.fixture(scope="session")
def ensure_redis_backups(everyone):
    """A function that creates a manual and a scheduled backup and verifies them, once per session."""
    command = "for job in now take verify; do systemctl start cistern-redis-backup-redis@$job || exit 1; done"

    @functools.cache
    def back_up():
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda instance: instance.run(command), everyone.values()))

    return back_up


class Receiver:
    """Keeps what Alertmanager tells: (when, status, labels) of each alert."""

    def __init__(self, url, secret):
        told, place = [], urlsplit(url)

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                posted = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                if self.path == place.path and self.headers["Authorization"] == f"Bearer {secret}":
                    told.extend((time.monotonic(), each["status"], each["labels"]) for each in posted["alerts"])
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_words):
                pass

        self.told = told
        self.server = http.server.ThreadingHTTPServer((place.hostname, place.port), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def wait(self, status, seconds, since=0, **labels):
        """Wait until it was told of an alert with these labels, after a moment. Returns all labels of it."""
        until = time.monotonic() + seconds
        while time.monotonic() < until:
            for at, told, found in list(self.told):
                if at >= since and told == status and labels.items() <= found.items():
                    return found
            time.sleep(0.2)
        raise AssertionError(f"not told within {seconds} s: {status} {labels}; told: {self.told}")


@pytest.fixture(scope="session")
def receiver(watch):
    [config] = watch.vars["monitoring_receivers"][0]["webhook_configs"]
    found = Receiver(config["url"], config["http_config"]["authorization"]["credentials"])
    yield found
    found.server.shutdown()
