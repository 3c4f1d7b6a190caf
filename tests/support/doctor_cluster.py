"""Doctor input for a healthy Redis Cluster: three machines, each with a primary and a replica."""

import copy

import doctor_evidence
from doctor_evidence import ADDRESSES, make_machine_state, make_redis_state

HOSTS = [f"feed{number}" for number in range(1, 7)]
PORTS = {host: 6379 if number < 3 else 6380 for number, host in enumerate(HOSTS)}
# Each replica runs on a different machine than its primary.
PRIMARY_OF = {"feed4": "feed2", "feed5": "feed3", "feed6": "feed1"}
SLOTS = {"feed1": "0-5460", "feed2": "5461-10922", "feed3": "10923-16383"}
ADDRESSES.update({host: f"192.0.2.2{number % 3 + 1}" for number, host in enumerate(HOSTS)})


def format_endpoint(host):
    return f"{ADDRESSES[host]} {PORTS[host]}"


def make_node_entry(host):
    """Return a node's parsed CLUSTER NODES entry. Its ID is `id-<host>`."""
    primary = PRIMARY_OF.get(host, "")
    return {
        "endpoint": format_endpoint(host), "flags": ["slave" if primary else "master"],
        "of": f"id-{primary}" if primary else "",
        "epoch": int((primary or host)[-1]), "linked": True, "slots": [SLOTS[host]] if host in SLOTS else [],
    }  # fmt: skip


def make_instance(host):
    """Return (expected state, probe evidence) for an instance."""
    template_host = "redis2" if host in PRIMARY_OF else "redis1"
    want, have = copy.deepcopy(make_redis_state(template_host))
    expected_server, reported = doctor_evidence.make_server_state(host, PORTS[host], "server")
    want.update(expected_server, deployment="feed", mode="cluster")
    have.update(reported)
    for info in (have["info"], have["later"]):
        if host in PRIMARY_OF:
            info.update(master_host=ADDRESSES[PRIMARY_OF[host]], master_port=PORTS[PRIMARY_OF[host]])
        else:
            follower = next(each for each, primary in PRIMARY_OF.items() if primary == host)
            del info["slave1"]
            info["slave0"] = f"ip={ADDRESSES[follower]},port={PORTS[follower]},state=online,offset=5000,lag=0"
    have["config"].update(
        {
            "min-replicas-to-write": "0",
            "cluster-node-timeout": "5000",
            "cluster-require-full-coverage": "no",
            "tls-cluster": "yes",
        }
    )
    have["node"] = {
        "id": f"id-{host}", "ok": True, "epoch": 3, "knows": {f"id-{each}": make_node_entry(each) for each in HOSTS},
        "unanswered": {}, "open": [], "keys": 1000, "stray": [],
    }  # fmt: skip
    return want, have


def make_healthy_cluster():
    """Return (expected state, probe evidence) for a healthy cluster."""
    want, _evidence = doctor_evidence.make_healthy_deployment()
    nodes = [
        {
            "host": host, "address": ADDRESSES[host], "port": PORTS[host], "endpoint": format_endpoint(host),
            "bus_port": PORTS[host] + 10000, "machine": f"{ADDRESSES[host]} 22", "zone": "", "guarded": False,
        }
        for host in HOSTS
    ]  # fmt: skip
    want["deployments"] = {
        "feed": {
            "name": "feed", "mode": "cluster", "quorum": 0, "initial_primary": "feed1",
        "initial": format_endpoint("feed1"),
            "nodes": nodes, "sentinels": [], "replicas": 1, "rebalance": True, "leaving": [],
        }
    }  # fmt: skip
    want["hosts"], evidence = {}, {}
    for host in HOSTS:
        expected_redis, reported = make_instance(host)
        want["hosts"][host] = {"machine": f"{ADDRESSES[host]} 22", "redis": expected_redis}
        evidence[host] = {
            "machine": make_machine_state(["/var/lib/redis"]), "redis": reported, "clock": {"least": -0.5, "most": 0.5}
        }  # fmt: skip
    return want, evidence
