"""The redis_cluster module also works with servers that the role did not install: Valkey and the newest Redis."""

import json
import subprocess
import sys
from pathlib import Path

import conda
import faults
import instances
import pytest
from cluster_load import ClusterLoad
from waiting import wait_for

PASSWORD = "another administrator's password"
PORTS = range(7001, 7009)
# Mask the packaged service, which would otherwise start on the default port.
VALKEY = """
export DEBIAN_FRONTEND=noninteractive
systemctl mask --quiet valkey-server
install='apt-get install -qqy --no-install-recommends valkey-server'
$install || { apt-get update -qq && $install; }
"""
START = """
mkdir -p /srv/{port}
{server} --daemonize yes --bind {address} --port {port} --dir /srv/{port} --save '' --cluster-enabled yes \
    --cluster-node-timeout 5000 --repl-diskless-sync-delay 0 --requirepass "{password}" --masterauth "{password}"
"""


def install_valkey(machine):
    """Install Debian's Valkey."""
    faults.run_on_host(machine, VALKEY)
    return "/usr/bin/valkey-server"


def install_newest_redis(machine):
    """Install Redis 8.4 or later from conda-forge. Debian has no version with atomic slot migration."""
    faults.run_podman("cp", conda.install("redis-server").parent, f"{machine.vars['lab_container']}:/opt/redis")
    return "/opt/redis/bin/redis-server"


@pytest.fixture(params=[install_valkey, install_newest_redis])
def nodes(request, spare):
    """Eight servers on one host, labelled as four machines."""
    server = request.param(spare)
    for port in PORTS:
        values = {"server": server, "address": spare.address, "port": port, "password": PASSWORD}
        faults.run_on_host(spare, START.format(**values))
    yield [
        {
            "host": f"node{port}",
            "address": spare.address,
            "port": port,
            "bus_port": port + 10000,
            "machine": f"machine {port % 4}",
            "zone": "",
        }
        for port in PORTS
    ]
    name = Path(server).name
    faults.run_on_host(spare, f"pkill -x {name}")
    wait_for(lambda: not faults.run_on_host(spare, f"pgrep -x {name} || true"), 60)
    faults.run_on_host(spare, "rm -r /srv/7*")


def configure_cluster(inventory, spare, nodes):
    """Run the redis_cluster module and return whether it reported a change."""
    options = {"cluster": {"name": "others", "nodes": nodes, "replicas": 1, "rebalance": True}, "password": PASSWORD}
    done = subprocess.run(
        [
            Path(sys.executable).with_name("ansible"),
            *("--inventory", inventory, spare.name, "--become"),
            *("--module-name", "cistern.core.redis_cluster", "--args", json.dumps(options)),
        ],
        cwd=instances.ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return "CHANGED" in done.stdout


def test_adds_a_shard_to_a_manually_created_cluster_without_losing_writes(inventory, spare, nodes):
    initial_nodes = [each for each in nodes if each["port"] % 4]
    assert configure_cluster(inventory, spare, initial_nodes)
    with ClusterLoad([(each["address"], each["port"]) for each in initial_nodes], PASSWORD, writers=2, rate=60) as load:
        load.wait_steady()
        assert configure_cluster(inventory, spare, nodes)
        load.wait_steady()
    assert not configure_cluster(inventory, spare, nodes)
    assert load.verify() == []
