#!/usr/bin/env python3
"""Measure the CPU time of the checks that precede a change. Exit with an error above a limit."""

import os
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

import provisioners

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "collections"))

from ansible_collections.cistern.core.plugins.module_utils.host.claims import observe, spec  # noqa: E402 - needs sys.path

CPU_LIMIT_SECONDS = 0.2
REJECTION_LIMIT_SECONDS = 3
ROUNDS = 3


def time_rejection(playbook: str, variable: str) -> float:
    """Return the CPU seconds that a playbook takes to reject a misspelled variable."""
    command = ["ansible-playbook", "-i", "inventories/lab-all", f"playbooks/{playbook}.yml", "-e", f"{variable}=1"]
    before = os.times()
    output = subprocess.run(command, cwd=ROOT, env=provisioners.ENVIRONMENT, capture_output=True, text=True).stdout
    after = os.times()
    if "[VAR_UNKNOWN]" not in output:
        sys.exit(f"{playbook}.yml did not reject {variable}:\n{output}")
    return after.children_user + after.children_system - before.children_user - before.children_system


def is_rejection_fast(playbook: str, variable: str) -> bool:
    seconds = statistics.median(time_rejection(playbook, variable) for _round in range(ROUNDS))
    print(f"{playbook}.yml rejects {variable}: {seconds:.1f} s of CPU (limit: {REJECTION_LIMIT_SECONDS} s)")
    return seconds < REJECTION_LIMIT_SECONDS


def main():
    provisioners.compile_ansible()
    with socket.create_server(("127.0.0.1", 0)) as listener:
        claims = spec.Claims(
            "localhost",
            ports=[spec.PortClaim("Redis", "redis_port", listener.getsockname()[1], ["127.0.0.1"])],
            directories=[spec.DirectoryClaim("Redis", "redis_data_dir", "/var/lib/redis")],
            units=[spec.UnitClaim("Redis", "redis-server.service", "redis-server")],
            binds=[spec.BindClaim("Redis", "redis_bind", ["127.0.0.1"])],
        )
        started = time.process_time()
        observe.observe_usage(claims)
        seconds = time.process_time() - started
    print(f"Preflight check: {seconds:.3f} s of CPU (limit: {CPU_LIMIT_SECONDS} s)")
    rejections = [
        is_rejection_fast(playbook, f"{role}_prot") for role in ("redis", "citus") for playbook in ("validate", "site")
    ]
    return int(seconds > CPU_LIMIT_SECONDS or not all(rejections))


if __name__ == "__main__":
    sys.exit(main())
