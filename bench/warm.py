#!/usr/bin/env python3
"""Measure cache warming from a file, and fail below the throughput limit: `python bench/warm.py [--host HOST]`.

Without --host, a temporary server is started.
The password is read from REDISCLI_AUTH. Keys named bench_warm:* are deleted before and after the run.
"""

import argparse
import json
import os
import sys
import tempfile
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / name) for name in ("collections", "tests/support")]

from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Family  # noqa: E402
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import job as warm_job  # noqa: E402 - needs sys.path
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.spec import Job  # noqa: E402
from local_host import LocalNetwork  # noqa: E402
from local_redis import start_server  # noqa: E402

FAMILY = Family("bench_warm:{user_id}", ttl=1800, type="string", jitter=10)
MIN_KEYS_PER_CPU_SECOND = 50_000


def write_rows(path, count):
    with open(path, "w", encoding="utf-8") as file:
        for number in range(count):
            value = json.dumps({"id": number, "name": f"user{number}", "bio": "x" * 60})
            file.write(json.dumps({"user_id": number, "value": value}) + "\n")


def measure_warming(job, directory, label):
    started, cpu_started = time.monotonic(), time.process_time()
    [report] = warm_job.warm_all_key_families(job, directory).reports
    seconds, cpu_seconds = time.monotonic() - started, time.process_time() - cpu_started
    done = report.written + report.kept
    assert report.state == "done", report
    print(
        f"{label}: {done} keys in {seconds:.1f} s ({done / seconds:,.0f} keys/s); CPU time {cpu_seconds:.1f} s ", end=""
    )
    print(f"({done / cpu_seconds:,.0f} keys per CPU second)")
    if done / cpu_seconds < MIN_KEYS_PER_CPU_SECOND:
        sys.exit(f"Throughput is below the limit of {MIN_KEYS_PER_CPU_SECOND:,} keys per CPU second.")


def delete_keys(job, count):
    with warm_job.connect_to_instance(job) as connection:
        for first in range(0, count, 1000):
            connection.call("UNLINK", *[f"bench_warm:{number}" for number in range(first, min(first + 1000, count))])


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--host")
    parser.add_argument("--port", type=int, default=6379)
    parser.add_argument("--lines", type=int, default=1_000_000)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="cistern-bench-") as directory, LocalNetwork() as network:
        path = os.path.join(directory, "bench_warm.jsonl")
        write_rows(path, args.lines)
        host, port, password = args.host, args.port, os.environ.get("REDISCLI_AUTH", "")
        if not host:
            server = start_server(network)
            host, port, password = server.address, server.port, server.password
        families = {"bench_warm": FAMILY}
        job = Job(
            "bench",
            "redis",
            host,
            port,
            families,
            directory,
            rate=0,
            maxmemory_ratio=0.9,
            timeout=3600,
            password=password,
        )
        delete_keys(job, args.lines)
        try:
            measure_warming(job, directory, "Empty cache")
            measure_warming(job, directory, "Warm cache")
        finally:
            delete_keys(job, args.lines)


if __name__ == "__main__":
    main()
