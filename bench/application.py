#!/usr/bin/env python3
"""Measure the example application's latency with and without its cache, and update docs/applications/example.md.

Run `make up-all` first. Simulated users send requests to the lab's application, and to a second process on the same
host that has the cache disabled. The two alternate, so background load affects both equally.
"""

import argparse
import asyncio
import datetime
import itertools
import os
import random
import re
import statistics
import subprocess
import sys
import time
from pathlib import Path

import httpx

ROOT = Path(__file__).resolve().parents[1]
sys.path += [str(ROOT / "examples/chat/tests"), str(ROOT / "tests/support")]

from inventory import read_host_vars  # noqa: E402 - needs sys.path
from simulated_users import User, create_client, wait_until  # noqa: E402

PORT, UNCACHED_PORT = 8000, 8001
# Conversations per user, and messages per conversation.
PARTNERS, MESSAGES = 20, 40
BEGIN, END = "<!-- written by `python bench/application.py` -->\n", "<!-- end of what it writes -->"
PATHS = ("/conversations", "/unread-count", "/conversations/{user}/{partner}/messages")
# Start a copy of the running service on another port, with the cache disabled.
START_UNCACHED = f"""
set -e
mkdir -p /srv/without && cp -a /srv/app/. /srv/without
echo CACHE_ENABLED=false >> /srv/without/.env
started=$(systemctl show --property ExecStart --value chat | sed 's/.*argv\\[\\]=//; s/ ;.*//')
set -- $(echo "$started" | sed 's/--fd 3/--host 0.0.0.0 --port {UNCACHED_PORT}/')
# Stop a copy left by an interrupted run.
systemctl stop without 2> /dev/null || true
systemd-run --quiet --collect --unit without --uid chat --working-directory /srv/without "$@"
"""


# Create the same rows as the application does for a new conversation.
CONVERSATIONS_SQL = """
DO $$ DECLARE one bigint; other bigint; made bigint; BEGIN
  FOR one, other IN VALUES {pairs} LOOP
    INSERT INTO conversations DEFAULT VALUES RETURNING conversation_id INTO made;
    INSERT INTO conversation_members (conversation_id, user_id) VALUES (made, one), (made, other);
    INSERT INTO unread_counters (user_id, conversation_id, unread) VALUES (one, made, 0), (other, made, 1);
    INSERT INTO messages (conversation_id, sender_id, body)
      SELECT made, one, 'message ' || number FROM generate_series(1, {messages}) number;
  END LOOP;
END $$
"""


class Host:
    """The first host of an inventory group."""

    def __init__(self, inventory, group):
        variables = next(iter(read_host_vars(inventory, group, "app_example", ["app_"]).values()))
        self.address, self.container = variables["ansible_host"], variables["lab_container"]

    def run(self, *command, **options):
        subprocess.run([ROOT / "lab/podman", "exec", "--interactive", self.container, *command], check=True, **options)


def create_conversations(users, database):
    """Create PARTNERS conversations for each user."""
    ids = [user_id.id for user_id in users]
    pairs = [
        (user_id, ids[(index + offset) % len(ids)])
        for index, user_id in enumerate(ids)
        for offset in range(1, PARTNERS // 2 + 1)
    ]
    text = CONVERSATIONS_SQL.format(pairs=", ".join(map(str, pairs)), messages=MESSAGES)
    database.run("runuser", "-u", "postgres", "--", "psql", "-qv", "ON_ERROR_STOP=1", "chat", input=text, text=True)


async def generate_load(users, address, port, seconds, pause, latencies):
    """Send one request per user about every `pause` seconds, and append the latencies in ms to found[path].

    Requests are written directly to the socket, because an HTTP library takes longer than the application does.
    """
    deadline = time.monotonic() + seconds

    async def send_requests(index, user):
        await asyncio.sleep(random.random() * pause)
        partner = users[(index + 1) % len(users)]
        reader, writer = await asyncio.open_connection(address, port)
        while time.monotonic() < deadline:
            path = random.choice(PATHS)
            request = f"GET {path.format(user=user.id, partner=partner.id)} HTTP/1.1\r\nHost: {address}\r\n"
            request += f"Authorization: {user.headers['Authorization']}\r\n\r\n"
            started = time.perf_counter()
            writer.write(request.encode())
            head = (await reader.readuntil(b"\r\n\r\n")).decode()
            await reader.readexactly(int(re.search(r"(?i)content-length: (\d+)", head)[1]))
            latencies[path].append((time.perf_counter() - started) * 1000)
            assert " 200 " in head.splitlines()[0], head
            await asyncio.sleep(random.uniform(0.5, 1.5) * pause)
        writer.close()

    await asyncio.gather(*[send_requests(index, user) for index, user in enumerate(users)])


async def is_ready(url):
    """Return whether /health responds with 200."""
    try:
        async with create_client(url) as client:
            return (await client.get("/health")).status_code == 200
    except httpx.TransportError:
        return False


async def measure_latency(host, database, user_count, rounds, seconds, pauses):
    """Return ({(pause, port, path): [latency in ms]}, cache hit ratio)."""
    latencies = {key: [] for key in itertools.product(pauses, (PORT, UNCACHED_PORT), PATHS)}
    await wait_until(lambda: is_ready(f"http://{host.address}:{UNCACHED_PORT}"))
    async with create_client(f"http://{host.address}:{PORT}") as client:
        users = [await User.register(client) for _each in range(user_count)]
        create_conversations(users, database)
        before = (await client.get("/cache/stats")).json()["families"]
        for round_number, pause, port in itertools.product(range(rounds + 1), pauses, (PORT, UNCACHED_PORT)):
            times = {path: latencies[pause, port, path] for path in PATHS}
            # The first round is discarded. It warms up caches, connections and query plans.
            await generate_load(
                users, host.address, port, seconds, pause, times if round_number else {path: [] for path in PATHS}
            )
        after = (await client.get("/cache/stats")).json()["families"]
    hits, misses = (
        sum(after[name][counter] - before.get(name, {counter: 0})[counter] for name in after)
        for counter in ("hits", "misses")
    )
    return latencies, hits / (hits + misses)


def format_table(latencies, rate, user_count, pauses):
    head = ["Endpoint", "Requests/s", "Median, cached", "Median, uncached", "Speedup", "p95, cached", "p95, uncached"]
    lines = ["| " + " | ".join(head) + " |", "|---|" + "---:|" * (len(head) - 1)]
    for pause, path in itertools.product(pauses, PATHS):
        both = latencies[pause, PORT, path], latencies[pause, UNCACHED_PORT, path]
        cached, uncached = map(statistics.median, both)
        cached_p95, uncached_p95 = (statistics.quantiles(times, n=20)[-1] for times in both)
        cells = [
            f"{cached:.1f} ms",
            f"{uncached:.1f} ms",
            f"{uncached / cached:.1f}",
            f"{cached_p95:.1f} ms",
            f"{uncached_p95:.1f} ms",
        ]
        name, request_rate = re.sub(r"{.*?}", "…", path), user_count / pause / len(PATHS)
        lines.append(f"| `{name}` | {request_rate:.0f} | {' | '.join(cells)} |")
    date = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%d")
    lines += [
        "",
        f"{user_count} users with {PARTNERS} conversations each; {sum(map(len, latencies.values()))} requests; "
        f"cache hit ratio {rate:.0%}. Measured on {date}, with {os.cpu_count()} cores shared by all hosts and clients.",
    ]
    return "\n".join(lines) + "\n"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--inventory", default="inventories/lab-all")
    parser.add_argument("--users", type=int, default=200)
    parser.add_argument("--pauses", type=float, nargs="+", default=[4, 1], help="seconds between a user's requests")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=15, help="duration of each measurement")
    args = parser.parse_args()
    host, database = Host(args.inventory, "app"), Host(args.inventory, "citus_coordinator")
    try:
        host.run("sh", "-c", START_UNCACHED)
        latencies = asyncio.run(measure_latency(host, database, args.users, args.rounds, args.seconds, args.pauses))
    finally:
        host.run("sh", "-c", "systemctl stop without; rm -r /srv/without")
    text = format_table(*latencies, args.users, args.pauses)
    print(text)
    page = ROOT / "docs/applications/example.md"
    before, begin, rest = page.read_text(encoding="utf-8").partition(BEGIN)
    if begin:
        page.write_text(before + begin + text + END + rest.partition(END)[2], encoding="utf-8")


if __name__ == "__main__":
    main()
