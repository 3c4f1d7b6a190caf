#!/usr/bin/env python3
"""Measure lost writes and write gaps through the Redis proxy, and update the table in docs/concepts/reliability.md.

Recreates the hosts of molecule/redis_proxy. redis-py and redis-cli write through the proxy without knowing of Sentinel.
A Sentinel-aware client writes beside them. Exits with status 1 if an event exceeds its limits.
"""

import contextlib
import datetime
import itertools
import os
import re
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "scenarios"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

import faults
import redis
from conftest import Playbook
from instances import ROOT
from proxied import PRIMARY_PORT, Proxied
from redis.backoff import NoBackoff
from redis.retry import Retry
from waiting import wait_for
from write_ledger import find_longest_gap

INVENTORY = str(ROOT / "molecule/redis_proxy/inventory.yml")
PAGE = ROOT / "docs/concepts/reliability.md"
BEGIN, END = "<!-- written by tests/drill/proxy.py -->\n", "<!-- end of what tests/drill/proxy.py writes -->"
TIMEOUT_SECONDS, PAUSE_SECONDS = 1, 0.02
SATURATION_SECONDS = 600
NUMBERS = itertools.count()


class Writer(threading.Thread):
    """Calls `write(number)` repeatedly. `acknowledged` is {number: monotonic time}."""

    def __init__(self, write):
        super().__init__(daemon=True)
        self.write, self.acknowledged, self.stopped = write, {}, threading.Event()

    def run(self):
        while not self.stopped.wait(PAUSE_SECONDS):
            with contextlib.suppress(redis.RedisError, subprocess.TimeoutExpired):
                if self.write(number := next(NUMBERS)):
                    self.acknowledged[number] = time.monotonic()

    def wait_for_writes(self):
        goal = len(self.acknowledged) + 30
        wait_for(lambda: len(self.acknowledged) >= goal, 120)


def build_writers(proxied):
    """Return writers for redis-py and redis-cli through the proxy, and for a Sentinel-aware client."""
    plain, first = proxied.connect(seconds=TIMEOUT_SECONDS), proxied.caches["cache1"]
    options = {"socket_timeout": TIMEOUT_SECONDS, "retry": Retry(NoBackoff(), 0), "protocol": 2, **first.encrypted()}
    aware = redis.Sentinel(
        [(each.address, each.sentinel_port) for each in proxied.caches.values()],
        sentinel_kwargs={**options, "password": first.vars["redis_sentinel_password"]},
    ).master_for("cache", password=proxied.password, **options)

    def write_with_cli(number):
        command = ["redis-cli", "-p", str(proxied.ports[PRIMARY_PORT]), "SADD", "writes", str(number)]
        environment = {**os.environ, "REDISCLI_AUTH": proxied.password}
        done = subprocess.run(command, capture_output=True, env=environment, timeout=TIMEOUT_SECONDS, check=False)
        return done.stdout.strip() == b"1"

    writes = (lambda number: plain.sadd("writes", number), write_with_cli, lambda number: aware.sadd("writes", number))
    return [*map(Writer, writes)]


def measure(proxied, title, action, limit=None):
    """Return (table row, whether the event passed). Without a `limit` in seconds, writes may be lost."""
    writers = build_writers(proxied)
    for writer in writers:
        writer.start()
        writer.wait_for_writes()
    began = time.monotonic()
    action()
    for writer in writers:
        writer.wait_for_writes()
    ended = time.monotonic()
    for writer in writers:
        writer.stopped.set()
        writer.join()
    stored = {*map(int, proxied.connect().smembers("writes"))}
    lost = [len(each.acknowledged.keys() - stored) for each in writers]
    gaps = [
        find_longest_gap([at for at in each.acknowledged.values() if at > began], began, ended)[0] for each in writers
    ]
    has_passed = max(gaps[:2]) <= (limit or gaps[2] + 2) and not (limit and any(lost[:2]))
    cells = [f"{count} lost, {gap:.1f} s" for count, gap in zip(lost, gaps)]
    limits = f"0 lost, {limit} s" if limit else "Sentinel client's gap + 2 s"
    row = f"| {' | '.join([title, *cells])} |"
    print(row, "passed" if has_passed else "FAILED", f"(limits: {limits})", flush=True)
    return row, has_passed


def run_events(proxied, playbook):
    def run(name, **variables):
        return lambda: playbook.run({"cistern_target": "cache", **variables}, name=name)

    yield measure(proxied, "Planned switchover", run("redis_switchover"), 3)
    yield measure(proxied, "Rolling restart", run("redis_restart"), 3)

    def saturate():
        connection = proxied.connect(seconds=60).client()
        identity = connection.client_id()
        command = ["timeout", str(SATURATION_SECONDS), "sh", "-c", "while :; do :; done"]
        for process in [subprocess.Popen(command) for _ in range(10 * os.cpu_count())]:
            process.wait()
        assert connection.client_id() == identity, "the proxy has closed a connection to a healthy primary"

    yield measure(proxied, "All cores saturated for ten minutes", saturate, 3)
    for title, fault in (
        ("Primary's machine killed", faults.power_off),
        ("Primary's machine frozen", faults.freeze_host),
    ):
        proxied.wait_until_healthy()
        primary = proxied.find_server()
        yield measure(proxied, title, lambda fault=fault, primary=primary: fault(primary))
        faults.clear_all_faults(primary)
    proxied.wait_until_healthy()
    old = proxied.isolate_primary()

    def return_as_primary():
        proxied.reconnect_to_clients_only(old)
        before = old.direct().info("commandstats").get("cmdstat_sadd")
        time.sleep(10)
        # The Sentinel-aware client keeps its connection to the new primary.
        assert old.role() == "master" and old.direct().info("commandstats").get("cmdstat_sadd") == before

    yield measure(proxied, "Former primary returns as a primary; no write reaches it", return_as_primary, 1)
    faults.heal_partition(old)
    proxied.wait_until_healthy()

    def rotate():
        # Like an application, the clients get the new password once the servers accept it.
        password = "throw-away-3-of-the-drill"
        process = playbook.start(
            {"cistern_target": "cache", "redis_password": password, "redis_rotate_grace_seconds": 5},
            name="redis_rotate",
        )
        output = []
        reader = threading.Thread(target=lambda: output.append(process.communicate()[0]))
        reader.start()
        wait_for(lambda: password in proxied.apps["app1"].run("cat /srv/app/.env 2> /dev/null || true"), 300)
        proxied.password = password
        reader.join()
        assert process.returncode == 0, output

    yield measure(proxied, "Password rotation", rotate, 3)


def main():
    def manage_hosts(operation):
        subprocess.run([sys.executable, ROOT / "lab/hosts.py", operation, "-i", INVENTORY], check=True)

    manage_hosts("down")
    manage_hosts("up")
    try:
        playbook = Playbook(INVENTORY)
        playbook.run()
        with contextlib.closing(Proxied(INVENTORY)) as proxied:
            rows, verdicts = zip(*run_events(proxied, playbook))
    finally:
        manage_hosts("down")
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    lines = [
        "| Event | redis-py | redis-cli | Sentinel-aware client |",
        "|---|---:|---:|---:|",
        *rows,
        f"\nMeasured on {datetime.date.today()}, on one machine ({os.cpu_count()} cores, {memory:.0f} GB).\n",
    ]
    PAGE.write_text(re.sub(f"(?s){BEGIN}.*{END}", lambda _found: BEGIN + "\n".join(lines) + END, PAGE.read_text()))
    return not all(verdicts)


if __name__ == "__main__":
    sys.exit(main())
