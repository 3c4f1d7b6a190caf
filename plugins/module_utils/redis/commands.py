"""Commands that a deployment requires. They must not be renamed or denied.

The lists follow the server's src/replication.c, src/sentinel.c and src/cluster.c. A denied command only causes a
failure at the next reconnect.
"""

from . import modes

MANAGEMENT = ("acl", "auth", "bgsave", "command", "config", "info", "module", "ping")
REPLICATION_LINK = ("client", "psync", "replconf", "role", "sync", "wait")
REPLICATION = (*REPLICATION_LINK, "failover", "replicaof")
# Slot migration sends keys from one node to another.
CLUSTER = (*REPLICATION_LINK, "asking", "cluster", "migrate", "restore-asking")
SENTINEL = ("exec", "hello", "multi", "publish", "script", "slaveof", "subscribe")

# Commands that applications do not use.
ADMINISTRATION = (
    *("acl", "auth", "bgsave", "failover", "latency", "migrate", "module", "psync", "replconf", "replicaof"),
    *("restore-asking", "slaveof", "slowlog", "sync"),
)
# ACL rules that are safe for every client: they neither access keys nor change the server. Cluster clients also need
# the commands that discover the slot map.
CLIENTS = "+@connection +@transaction -@dangerous"
CLIENTS_OF_CLUSTER = "+readonly +asking +command +cluster|slots +cluster|shards +cluster|nodes"


def list_required_commands(mode):
    """Return the Redis commands that a deployment mode needs, as {command: the component that needs it}."""
    found = dict.fromkeys(MANAGEMENT, "Cistern")
    if modes.get_mode_by_name(mode).replicated:
        found.update(dict.fromkeys(REPLICATION, "replication"))
    if modes.get_mode_by_name(mode).has_sentinels:
        found.update(dict.fromkeys(SENTINEL, "Sentinel"))
    if modes.get_mode_by_name(mode).has_slots:
        found.update(dict.fromkeys(CLUSTER, "the cluster"))
    return found
