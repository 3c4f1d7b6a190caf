#!/usr/bin/env python3
"""Measure the CPU time of the host preflight check on this machine. Exit with an error above the limit."""

import socket
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "collections"))

from ansible_collections.cistern.core.plugins.module_utils.host.claims import observe  # noqa: E402 - needs sys.path

CPU_LIMIT_SECONDS = 0.2


def main():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        resources = {
            "ours": [],
            "ports": [{"port": listener.getsockname()[1]}],
            "directories": [{"path": "/var/lib/redis"}],
            "units": [{"unit": "redis-server.service"}],
            "binds": [{"addresses": ["127.0.0.1"]}],
            "clusters": [],
            "names": [],
        }
        started = time.process_time()
        observe.inspect_required_host_resources(resources)
        seconds = time.process_time() - started
    print(f"Preflight check: {seconds:.3f} s of CPU (limit: {CPU_LIMIT_SECONDS} s)")
    return int(seconds > CPU_LIMIT_SECONDS)


if __name__ == "__main__":
    sys.exit(main())
