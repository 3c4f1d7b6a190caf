#!/usr/bin/env python3
"""Validate generated inventories of 100 and 1,000 hosts with playbooks/validate.yml, which contacts no host.

Exits with an error if the larger one takes over 12 times the CPU time of the smaller one, or over 1 GB of memory.
Wall time is reported but not limited, because it depends on the load of the machine.
"""

import itertools
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import provisioners
import yaml

SMALL, LARGE = 100, 1000
MAX_TIME_RATIO = 12
MAX_MEMORY_MB = 1000
BACKUP = {"repository": "/srv/backup/{{ redis_deployment }}", "password": "{{ vault_password }}-backup"}
USERS = [{"name": "app", "cache": True, "password": "{{ vault_password }}-app"}]
# (machines, instances per machine, variables) of the deployments, which repeat every 20 hosts.
DEPLOYMENTS = (
    (6, 1, {"redis_mode": "cluster"}),
    (3, 1, {"redis_mode": "sentinel"}),
    (3, 1, {"redis_mode": "sentinel", "redis_tls": "required", "redis_users": USERS}),
    (3, 1, {"redis_mode": "replication"}),
    (1, 1, {"redis_backup": BACKUP}),
    (2, 2, {}),
)


def write_inventory(directory, size):
    """Write hosts.yml with `size` hosts, a multiple of 20, and one file in group_vars/ per deployment."""
    groups, files = {}, {}
    addresses = (f"10.0.{number // 250}.{number % 250 + 1}" for number in itertools.count())
    for number, (machines, instances, variables) in enumerate(DEPLOYMENTS * (size // 20)):
        name, hosts = f"cache{number}", {}
        for address, index in itertools.product(itertools.islice(addresses, machines), range(instances)):
            own = {"redis_instance": f"i{index}", "redis_port": 6379 + index} if index else {}
            hosts[f"{name}-{len(hosts)}"] = {"ansible_host": address, **own}
        groups[name] = {"hosts": hosts}
        files[f"group_vars/{name}.yml"] = {
            "redis_deployment": name,
            "redis_group_config": {"maxmemory": "1gb"},
            **variables,
        }
    files["hosts.yml"] = {"redis": {"children": groups}}
    files["group_vars/redis.yml"] = {
        "vault_password": provisioners.PASSWORD,
        "redis_password": "{{ vault_password }}-{{ redis_deployment }}",
        "redis_bind": ["127.0.0.1", "{{ ansible_host }}"],
        "redis_config": {"timeout": 300},
        "cache_families": provisioners.CACHE_FAMILIES,
    }
    (directory / "group_vars").mkdir()
    for path, content in files.items():
        (directory / path).write_text(yaml.safe_dump(content, sort_keys=False))


def measure_validation(size):
    """Print the cost of validating `size` hosts. Return (CPU seconds, peak memory in MB)."""
    with tempfile.TemporaryDirectory(prefix="cistern-scale-") as directory, tempfile.TemporaryFile("w+") as log:
        write_inventory(Path(directory), size)
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", directory, "playbooks/validate.yml"]
        started = time.monotonic()
        process = subprocess.Popen(
            command,
            cwd=provisioners.ROOT,
            env=provisioners.ENVIRONMENT,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
        )
        _pid, status, usage = os.wait4(process.pid, 0)
        wall_seconds = time.monotonic() - started
        if status:
            log.seek(0)
            sys.exit(f"Validation of {size} hosts failed:\n{log.read(4000)}")
    # ru_maxrss is the peak of the largest process. The main process and one worker run at a time, so twice that
    # peak is an upper bound for their sum.
    cpu_seconds, memory_mb = usage.ru_utime + usage.ru_stime, 2 * usage.ru_maxrss * 1024 / 1e6
    print(f"{size} hosts: {wall_seconds:.1f} s, {cpu_seconds:.1f} s of CPU, at most {memory_mb:.0f} MB", flush=True)
    return cpu_seconds, memory_mb


def main():
    provisioners.compile_ansible()
    (small_seconds, _), (large_seconds, memory_mb) = measure_validation(SMALL), measure_validation(LARGE)
    ratio = large_seconds / small_seconds
    print(f"CPU time ratio: {ratio:.1f} (limit {MAX_TIME_RATIO}); memory: {memory_mb:.0f} MB (limit {MAX_MEMORY_MB})")
    return int(ratio > MAX_TIME_RATIO or memory_mb > MAX_MEMORY_MB)


if __name__ == "__main__":
    sys.exit(main())
