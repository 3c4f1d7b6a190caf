"""Doctor input for a healthy Redis Cluster: three machines, each with a primary and a replica."""

from doctor_evidence import ADDRESSES, describe_redis_host, make_machine_state, make_redis_state, make_server_state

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
        "primary_id": f"id-{primary}" if primary else "",
        "epoch": int((primary or host)[-1]), "connected": True, "slots": [SLOTS[host]] if host in SLOTS else [],
    }  # fmt: skip


def make_instance(host):
    have = make_redis_state("redis2" if host in PRIMARY_OF else "redis1") | make_server_state(
        host, PORTS[host], "server"
    )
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
        "reachable": True, "id": f"id-{host}", "ok": True, "epoch": 3, "keys": 1000,
        "entries": {f"id-{each}": make_node_entry(each) for each in HOSTS},
    }  # fmt: skip
    return have


def make_healthy_cluster():
    """Return (want, evidence) for a healthy cluster."""
    shared = {"redis_deployment": "feed", "redis_mode": "cluster", "redis_cluster_replicas": 1}
    hosts = {host: describe_redis_host(host, redis_port=PORTS[host], **shared) for host in HOSTS}
    clock = {"least": -0.5, "most": 0.5}
    evidence = {
        host: {"machine": make_machine_state(["/var/lib/redis"]), "redis": make_instance(host), "clock": clock}
        for host in HOSTS
    }
    return {"hosts": hosts, "groups": {"redis": HOSTS}}, evidence
