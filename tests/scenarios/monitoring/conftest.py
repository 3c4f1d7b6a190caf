"""The machines of the monitoring scenario, and a webhook receiver for alerts that runs on the controller."""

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
from inventory import read_host_vars
from waiting import wait_for


@pytest.fixture(scope="session")
def machines(inventory, all_instances):
    return monitoring.read_machines(inventory)


@pytest.fixture(scope="session")
def prometheus_host(machines):
    [found] = [machine for machine in machines.values() if machine.runs_prometheus]
    return found


@pytest.fixture(scope="module")
def secrets(machines, prometheus_host):
    """Return the secrets of each machine."""
    [config] = prometheus_host.vars["monitoring_receivers"][0]["webhook_configs"]
    found = {name: {} for name in machines}
    found[prometheus_host.name]["receiver"] = config["http_config"]["authorization"]["credentials"]
    for name, machine in machines.items():
        if "redis" in machine.groups:
            found[name]["exporter"] = machine.run("cat /etc/cistern/cistern-exporter.password").strip()
            found[name] |= {key: machine.vars[key] for key in ("redis_password", "redis_sentinel_password")}
        if "citus" in machine.groups:
            found[name]["citus"] = machine.vars["citus_password"]
    return found


@pytest.fixture(scope="session")
def coordinator(inventory):
    return nodes.get_coordinator(nodes.read_nodes(inventory))


@pytest.fixture
def primary(all_instances):
    """The primary, once both replicas are connected."""

    def find_primary():
        links = [each.redis().info("replication").get("master_link_status") for each in all_instances.values()]
        return links.count("up") == len(links) - 1 and instances.list_primaries(all_instances)

    [found] = wait_for(find_primary, 120)
    return found


@pytest.fixture(scope="session")
def app_machines(machines):
    return [machines["watch1"], machines["redis3"]]


@pytest.fixture(scope="session")
def wait_for_targets(machines, prometheus_host):
    """A function that waits until Prometheus scrapes every target and every server responds to its exporter."""

    def wait():
        deadline = time.monotonic() + 180
        while True:
            try:
                assert prometheus_host.targets() == dict.fromkeys(
                    monitoring.list_expected_targets(machines, prometheus_host), "up"
                )
                assert prometheus_host.query("redis_up != 1 or pg_up != 1") == []
                return
            except (RuntimeError, AssertionError):  # SSH or Prometheus may still be starting.
                if time.monotonic() > deadline:
                    raise
                time.sleep(1)

    return wait


@pytest.fixture(scope="session", autouse=True)
def country_count(inventory, coordinator):
    """Create the table that warms the cache after every failover, and return its number of rows."""
    password = read_host_vars(inventory, "redis", "cache", ("cache_warm_password",))["redis1"]["cache_warm_password"]
    if not coordinator.value("SELECT count(*) FROM pg_roles WHERE rolname = 'cache_reader'"):
        coordinator.execute("CREATE TABLE nations (code text PRIMARY KEY, name text)")
        coordinator.execute("SELECT create_distributed_table('nations', 'code')")
        coordinator.execute("INSERT INTO nations SELECT 'c' || n, 'country ' || n FROM generate_series(1, 300) n")
        coordinator.execute(f"CREATE ROLE cache_reader LOGIN PASSWORD '{password}' IN ROLE pg_read_all_data")
    return 300


@pytest.fixture(scope="session")
def ensure_redis_backups(all_instances):
    """A function that creates a manual and a scheduled backup and verifies them, once per session."""
    command = "for job in now take verify; do systemctl start cistern-redis-backup-redis@$job || exit 1; done"

    @functools.cache
    def back_up():
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda instance: instance.run(command), all_instances.values()))

    return back_up


class Receiver:
    """A webhook server that records each alert from Alertmanager as (monotonic time, status, labels)."""

    def __init__(self, url, secret):
        alerts, parsed_url = [], urlsplit(url)

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                posted = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                if self.path == parsed_url.path and self.headers["Authorization"] == f"Bearer {secret}":
                    alerts.extend((time.monotonic(), each["status"], each["labels"]) for each in posted["alerts"])
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_words):
                pass

        self.alerts = alerts
        self.server = http.server.ThreadingHTTPServer((parsed_url.hostname, parsed_url.port), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def wait(self, status, seconds, since=0, **labels):
        """Wait for an alert with this status and these labels, received at or after `since`. Return all its labels."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            for received_at, alert_status, alert_labels in list(self.alerts):
                if received_at >= since and alert_status == status and labels.items() <= alert_labels.items():
                    return alert_labels
            time.sleep(0.2)
        raise AssertionError(f"no {status} alert with {labels} within {seconds} s; received: {self.alerts}")


@pytest.fixture(scope="session")
def receiver(prometheus_host):
    [config] = prometheus_host.vars["monitoring_receivers"][0]["webhook_configs"]
    found = Receiver(config["url"], config["http_config"]["authorization"]["credentials"])
    yield found
    found.server.shutdown()
