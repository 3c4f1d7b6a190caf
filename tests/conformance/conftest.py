"""Start two lab hosts with real Redis servers, unless CISTERN_CONFORMANCE_HOSTS names other hosts."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
INVENTORY = Path(__file__).with_name("inventory") / "hosts.yml"
# Stop the packaged service, which would occupy the default port.
INSTALL = """
export DEBIAN_FRONTEND=noninteractive
install='apt-get install -qqy --no-install-recommends redis-server'
$install || { apt-get update -qq && $install; }
systemctl disable --quiet --now redis-server
"""


def manage_hosts(*words):
    subprocess.run([sys.executable, ROOT / "lab/hosts.py", *words, "-i", INVENTORY], check=True)


@pytest.fixture(scope="session", autouse=True)
def redis_hosts():
    """Start the hosts and install Redis. Remove the hosts after the session."""
    if os.environ.get("CISTERN_CONFORMANCE_HOSTS"):
        yield
        return
    manage_hosts("up")
    for name in ("cistern-conformance-redis7", "cistern-conformance-redis8"):
        inside = [ROOT / "lab/podman", "exec", name, "sh", "-c", INSTALL]
        done = subprocess.run(inside, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
    yield
    manage_hosts("down")
