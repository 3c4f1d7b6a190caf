"""Doctor input for a healthy deployment, and helpers that modify it and check the resulting findings."""

import copy
from pathlib import Path

import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import checks as doctor_judgement
from deep_merge import deep_merge
from messages import Message

ROOT = Path(__file__).resolve().parents[2]
HOSTS = ("redis1", "redis2", "redis3")
ADDRESSES = {host: f"192.0.2.1{number}" for number, host in enumerate((*HOSTS, "watch1", "db1"), 1)}
LIMITS = yaml.safe_load((ROOT / "roles/doctor/vars/main.yml").read_text(encoding="utf-8"))["__doctor_thresholds"]
GIB = 1 << 30
CONNECTION_REFUSED = {"connects": False, "why": "Connection refused"}
REFUSED_ENDPOINTS = {"127.0.0.1 6379": CONNECTION_REFUSED, "192.0.2.11 6379": CONNECTION_REFUSED}
STOPPED = {
    "unit": {"active": "inactive", "sub": "dead", "pid": 0}, "answers": False, "login": "", "sockets": [],
    "endpoints": REFUSED_ENDPOINTS, "info": "gone", "later": "gone", "config": "gone",
}  # fmt: skip
PLAY = "ansible-playbook -i inventories/staging playbooks"


def make_unit_state(pid=100):
    return {
        "load": "loaded", "active": "active", "sub": "running", "enabled": "enabled", "result": "success", "pid": pid,
        "restarts": 0, "replaced": "", "journal": [], "log": [],
    }  # fmt: skip


def make_server_state(host, port, kind):
    """Return the (expected state, probe evidence) that Redis and Sentinel have in common."""
    address = ADDRESSES[host]
    want = {
        "unit": f"redis-{kind}.service", "conf": f"/etc/redis/{'redis' if kind == 'server' else kind}.conf",
        "log": f"/var/log/redis/redis-{kind}.log", "addresses": ["127.0.0.1", address], "port": port,
    }  # fmt: skip
    have = {
        "unit": make_unit_state(),
        "file": {"exists": True, "mode": "0640", "problem": "", "password": True},
        "sockets": [
            {"address": each, "port": port, "pid": 100, "program": f"redis-{kind}"} for each in want["addresses"]
        ],
        "endpoints": {f"{each} {port}": {"connects": True, "login": "accepted"} for each in want["addresses"]},
        "installed": "7.0.15", "login": "accepted", "words": "", "answers": True, "why": "",
    }  # fmt: skip
    return want, have


def make_redis_info(host):
    is_primary = host == "redis1"
    return {
        "redis_version": "7.0.15", "used_cpu_sys": 1.0, "used_cpu_user": 1.0, "loading": 0,
        "used_memory": 64 << 20, "used_memory_rss": 70 << 20, "mem_fragmentation_ratio": 1.09, "maxmemory": 256 << 20,
        "maxmemory_policy": "allkeys-lru", "evicted_keys": 0, "expired_keys": 10, "keyspace_hits": 9500,
        "keyspace_misses": 500, "connected_clients": 20, "blocked_clients": 0, "rejected_connections": 0,
        "total_commands_processed": 20000, "total_net_output_bytes": 2000000, "latest_fork_usec": 400,
        "rdb_last_bgsave_status": "ok", "rdb_changes_since_last_save": 3, "aof_enabled": 0,
        "aof_last_write_status": "ok", "aof_last_bgrewrite_status": "ok", "db0": "keys=1000,expires=1000,avg_ttl=9",
        "role": "master" if is_primary else "slave", "connected_slaves": 2 if is_primary else 0,
        "master_repl_offset": 5000,
        **(
            {
                "min_slaves_good_slaves": 2,
                "slave0": "ip=192.0.2.12,port=6379,state=online,offset=5000,lag=0",
                "slave1": "ip=192.0.2.13,port=6379,state=online,offset=5000,lag=1",
            }
            if is_primary
            else {
                "master_host": "192.0.2.11", "master_port": 6379, "master_link_status": "up",
                "master_sync_in_progress": 0, "master_last_io_seconds_ago": 1, "slave_repl_offset": 5000,
            }
        ),
    }  # fmt: skip


def make_redis_state(host):
    want, have = make_server_state(host, 6379, "server")
    want.update(directory="/var/lib/redis", deployment="cache", mode="sentinel")
    have.update(
        info=make_redis_info(host), later=make_redis_info(host), seconds=1.0, ping_ms=0.2, slow=[],
        latency={}, drift=[], may_write=True,
        swapped=0,
        config={
            "protected-mode": "yes", "maxclients": "10000", "save": "900 1", "appendonly": "no", "tcp-backlog": "511",
            "stop-writes-on-bgsave-error": "yes", "min-replicas-to-write": "1",
        },
    )  # fmt: skip
    return want, have


def make_sentinel_state(host):
    want, have = make_server_state(host, 26379, "sentinel")
    monitor = {
        "primary": "192.0.2.11 6379", "flags": ["master"], "quorum": 2, "ckquorum": True,
        "ckquorum_says": "OK 3 usable Sentinels.",
        "replicas": {"192.0.2.12 6379": ["slave"], "192.0.2.13 6379": ["slave"]},
        "sentinels": {f"{ADDRESSES[each]} 26379": ["sentinel"] for each in HOSTS if each != host},
    }  # fmt: skip
    have.update(version="7.0.15", tilt=False, monitors={"cache": monitor})
    return want, have


DISK = {
    "exists": True, "total": 100 * GIB, "free": 60 * GIB, "files": 1000000, "files_free": 900000, "read_only": False,
}  # fmt: skip


def make_machine_state(directories):
    return {
        "container": False, "cores": 2, "load": 0.1,
        "memory": {"total": 4 * GIB, "available": 3 * GIB, "swap_total": 0, "swap_free": 0},
        "kernel": {"vm.overcommit_memory": "1", "transparent_hugepage": "madvise", "net.core.somaxconn": "4096"},
        "killed": [],
        "clock": {"synchronized": True, "service": "chrony", "now": 1000000.0},
        "disks": {directory: dict(DISK) for directory in directories},
    }  # fmt: skip


def make_application_state():
    endpoints = [f"{ADDRESSES[host]}:26379" for host in HOSTS]
    login = {"connects": True, "login": "accepted", "words": "", "ms": 0.3}
    return {
        "exists": True, "mode": "0600", "wrong_lines": [], "missing": [], "differs": [], "kind": "sentinel",
        "shown": {"REDIS_SENTINELS": ",".join(endpoints), "REDIS_SENTINEL_MASTER": "cache"},
        "url": "redis+sentinel://...",
        "sentinels": {endpoint: {**login, "names": "192.0.2.11 6379"} for endpoint in endpoints},
        "redis": {"192.0.2.11 6379": {**login, "role": "master"}}, "replicas": {},
        "database": {"endpoint": "192.0.2.15 5432", "connects": True, "tls": "verified", "login": "accepted"},
    }  # fmt: skip


def make_healthy_deployment():
    """Return (expected state, probe evidence) for a healthy deployment."""
    nodes = [
        {"host": host, "address": ADDRESSES[host], "port": 6379, "endpoint": f"{ADDRESSES[host]} 6379"}
        for host in HOSTS
    ]
    sentinel_nodes = [{**node, "port": 26379, "endpoint": f"{node['address']} 26379"} for node in nodes]
    want = {
        "inventory": "-i inventories/staging",
        "limits": dict(LIMITS),
        "sentinels": {},
        "cluster": {
            "coordinator": {"host": "db1"},
            "nodes": [{"host": "db1", "address": "192.0.2.15", "port": 5432, "state": "present"}],
        },
        "deployments": {
            "cache": {
                "name": "cache", "mode": "sentinel", "quorum": 2, "initial_primary": "redis1",
                "initial": "192.0.2.11 6379", "nodes": nodes, "sentinels": sentinel_nodes,
            }
        },
        "hosts": {},
    }  # fmt: skip
    evidence = {}
    for host in HOSTS:
        (expected_redis, redis_evidence), (expected_sentinel, sentinel_evidence) = (
            make_redis_state(host),
            make_sentinel_state(host),
        )
        want["hosts"][host] = {
            "machine": f"{ADDRESSES[host]} 22",
            "redis": expected_redis,
            "sentinel": expected_sentinel,
        }
        evidence[host] = {
            "machine": make_machine_state(["/var/lib/redis", "/var/log/redis"]), "redis": redis_evidence,
            "sentinel": sentinel_evidence,
        }  # fmt: skip
    want["hosts"]["watch1"] = {"machine": "192.0.2.14 22", "app": {"path": "/srv/app/.env"}}
    evidence["watch1"] = {"machine": make_machine_state(["/"]), "app": make_application_state()}
    want["hosts"]["db1"] = {
        "machine": "192.0.2.15 22",
        "citus": {
            "unit": "postgresql@17-citus.service", "log": "", "addresses": ["192.0.2.15"], "port": 5432,
        },
    }  # fmt: skip
    evidence["db1"] = {
        "machine": make_machine_state(["/var/lib/postgresql"]),
        "citus": {
            "unit": {**make_unit_state(), "enabled": "enabled-runtime"},
            "sockets": [{"address": "192.0.2.15", "port": 5432, "pid": 0, "program": ""}],
            "data": {"path": "/var/lib/postgresql/17/citus", "is_initialized": True},
            "metadata": {
                "group": 0,
                "nodes": [{"address": "192.0.2.15", "port": 5432, "group": 0, "id": 1, "synced": True}],
                "placements": {"0": "102008 102009"},
                "sole_copies": {"0": 2},
                "shard_tables": "102008 102009",
                "is_rebalancing": False,
            },
            "endpoints": {"192.0.2.15 5432": {"connects": True}},
            "certificates": {"/etc/ssl/cistern-citus/node.crt": {"exists": True, "ends": 1000000 + 300 * 86400}},
        },
    }
    for observed in evidence.values():
        observed["clock"] = {"least": -0.5, "most": 0.5}
    return want, evidence


def make_healthy_citus_groups():
    """Return (want, evidence) for groups 0 (db1, db2) and 1 (db3, db4) after failovers: db2 and db4 are primaries."""
    want, evidence = make_healthy_deployment()
    names = {f"db{n}": f"192.0.2.{14 + n}" for n in range(1, 5)}
    nodes = [
        {"host": name, "address": address, "port": 5432, "state": "present", "group": index // 2}
        for index, (name, address) in enumerate(names.items())
    ]
    want["cluster"] = {"ha": True, "database": "chat", "nodes": nodes, "coordinator": nodes[0]}
    registered = [{**node, "id": node["group"] + 1, "synced": True} for node in nodes[1::2]]
    healthy = {"reachable": True, "active": True, "synced": True, "reply": "off"}
    template = evidence["db1"]
    for node in nodes:
        name, address = node["host"], node["address"]
        standby, primary = (each["host"] for each in nodes if each["group"] == node["group"])
        want["hosts"][name] = {
            "machine": f"{address} 22",
            "citus": {
                "unit": "patroni@17-citus.service", "log": "", "addresses": [address], "port": 5432,
                "patroni": {"config": "/etc/patroni/17-citus.yml", "is_synchronous": True},
            },
        }  # fmt: skip
        evidence[name] = copy.deepcopy(template)
        group = {"leader": primary, "streaming": [standby], "candidates": [standby], "is_paused": False}
        role = "primary" if name == primary else "standby"
        evidence[name]["citus"]["metadata"].update(group=node["group"], nodes=registered)
        evidence[name]["citus"].update(
            sockets=[{"address": address, "port": 5432, "pid": 0, "program": ""}],
            nodes={f"{each['address']} 5432": {**healthy} for each in registered} if name == "db2" else {},
            member={"role": role, "group": group, "api_error": "", "etcd_error": ""},
        )
    return want, evidence


def apply_overrides(base, change):
    return drop_removed_keys(deep_merge(base, change))


def drop_removed_keys(value):
    if not isinstance(value, dict):
        return value
    return {key: drop_removed_keys(item) for key, item in value.items() if item != "gone"}


def evaluate_changes(case, usual=make_healthy_deployment):
    want, evidence = usual()
    want, evidence = apply_overrides(want, case.get("want", {})), apply_overrides(evidence, case.get("have", {}))
    untouched = copy.deepcopy((want, evidence))
    findings = doctor_judgement.collect_findings(want, evidence)
    assert (want, evidence) == untouched
    return findings, evidence


def assert_finding(finding, message=(), evidence=(), evidence_count=None, **fields):
    """Check a finding independently of its wording.

    `message` lists its values in order. Each item of `evidence` is a value, or an ordered list of values, in one
    evidence entry; the items follow the order of the entries. `fields` (host, severity, fix) must be equal.
    """
    assert {name: getattr(finding, name) for name in fields} == fields
    assert Message("DOCTOR_FINDING", list(message)) == f"[DOCTOR_FINDING] {finding.message}"
    entries = (
        f"[DOCTOR_FINDING] {label}: {' '.join(value) if isinstance(value, list) else value}"
        for label, value in finding.evidence.items()
    )
    for values in evidence:
        # The search consumes the generator, which enforces the order.
        assert Message("DOCTOR_FINDING", values) in entries, f"{values} is not in {finding.evidence}"
    assert evidence_count in (None, len(finding.evidence)), finding.evidence


def override_redis_info(**info):
    """Return an override that sets INFO fields in both samples of redis1."""
    return {"redis1": {"redis": {"info": info, "later": info}}}


def override_disk(**disk):
    return {"redis1": {"machine": {"disks": {"/var/lib/redis": {"total": 1000, "files": 1000, **disk}}}}}


def override_replica_info(**info):
    return {"redis2": {"redis": {"later": info}}}


def override_redis_evidence(**redis):
    return {"redis1": {"redis": redis}}
