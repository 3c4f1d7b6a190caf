"""Planner input for a Redis instance that matches its inventory."""

from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.spec import InstanceSpec
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.state import InstanceState

SETTINGS = {
    "maxmemory": "268435456",
    "maxmemory-policy": "allkeys-lru",
    "appendfsync": "everysec",
    "cluster-enabled": "no",
    "min-replicas-to-write": "0",
    "min-replicas-max-lag": "10",
    "repl-backlog-size": "1048576",
    "stop-writes-on-bgsave-error": "yes",
    "save": "900 1",
    "appendonly": "no",
    "databases": "16",
    "maxclients": "10000",
    "requirepass": "secret",
    "dir": "/var/lib/redis",
    "dbfilename": "dump.rdb",
    "appendfilename": "appendonly.aof",
    "appenddirname": "appendonlydir",
    "replica-priority": "100",
    "slave-priority": "100",
    "rename-command": "flushall get set",
    "loadmodule": "",
}
CONF = "/etc/redis/redis.conf"
DROP_IN = "/etc/systemd/system/x.d/cistern.conf"


def make_converged_instance():
    """Return an InstanceSpec and an InstanceState as plain data, which a test can override before load_instance()."""
    conf, drop_in = (
        {"owner": "redis", "group": "redis", "mode": "0640"},
        {"owner": "root", "group": "root", "mode": "0644"},
    )
    spec = {
        "host": "b",
        "deployment_name": "cache",
        "conf": {"path": CONF, "secret_content": "x", **conf},
        "files": [{"path": DROP_IN, "content": "u", "needs_restart": True, **drop_in}],
        "unit": "redis-server.service",
        "addresses": ["10.0.0.2"],
        "port": 6379,
        "password": "secret",
        "default_user": True,
        "packaged_modules": True,
        "kernel": {"vm.overcommit_memory": 1},
        "phase": "restart",
        "immutable": {"6.0": ["databases", "dir", "dbfilename", "appendfilename", "appenddirname"]},
        "aliases": {"slave-priority": "replica-priority"},
    }
    state = {
        "files": {
            CONF: {"kind": "file", "text": "x", "mtime": 100, **conf},
            DROP_IN: {"kind": "file", "text": "u", "mtime": 100, **drop_in},
        },
        "unit": {"load": "loaded", "active": "active", "enabled": "enabled", "pid": 7, "started": 200},
        "kernel": {"vm.overcommit_memory": "1"},
        "version": "7.0.15",
        "running_version": "7.0.15",
        "wanted": dict(SETTINGS),
        "on_disk": dict(SETTINGS),
        "running": dict(SETTINGS),
        "memory_bytes": 1 << 20,
        "clients": 1,
        "online_replicas": 0,
        "data": {"free_bytes": 1 << 40},
        "open_files_limit": 65535,
        "replicaof": "",
    }
    return spec, state


def load_instance(spec, state):
    return records.load(InstanceSpec, spec), records.load(InstanceState, state)
