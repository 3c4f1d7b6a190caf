"""Every rule and panel query returns data while the cache has keys of several families and serves reads."""

import os
import subprocess
import sys
import threading

import instances

KEYS = {"user_profile:{}": 1800, "message:{}": 300}


def test_dashboard_queries_return_data_under_load(all_instances, inventory, primary, coordinator, ensure_redis_backups):
    pipeline = primary.redis().pipeline(transaction=False)
    for pattern, seconds in KEYS.items():
        for number in range(200):
            pipeline.set(pattern.format(number), "x" * 100, ex=seconds)
    pipeline.set("of:no:family", 1, ex=60).execute()
    stop = threading.Event()
    reader = threading.Thread(target=read_keys, args=[primary.redis(), stop], daemon=True)
    reader.start()
    try:
        for each in all_instances.values():
            each.run("systemctl start cistern-cache-metrics-redis.service")
        ensure_redis_backups()
        unit = "cistern-citus-backup-citus"
        coordinator.run(
            f"for operation in full differential point verify; do systemctl start {unit}@$operation || exit 1; done"
        )
        result = subprocess.run(
            [
                sys.executable,
                "-m",
                "pytest",
                "-q",
                "tests/scenarios/shared/test_queries.py",
                f"--ansible-inventory={inventory}",
            ],
            cwd=instances.ROOT,
            env={**os.environ, "EVERY_PART": "1,Redis Cluster,Citus standby,PgBouncer,proxy,external primary"},
            capture_output=True,
            text=True,
            check=False,
        )
    finally:
        stop.set()
        reader.join()
        primary.redis().flushall()
    assert result.returncode == 0, result.stdout


def read_keys(client, stop):
    """Read keys until `stop` is set. About one in ten lookups is a miss."""
    number = 0
    while not stop.wait(0.01):
        number += 1
        client.get(f"user_profile:{number % 220}")
