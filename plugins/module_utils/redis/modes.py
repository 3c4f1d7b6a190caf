"""The Redis deployment modes, such as Sentinel and cluster: their properties and the commands that they require."""

from __future__ import annotations

import typing

# How a client finds the server that it writes to.
SERVER, PRIMARY, SENTINELS = "the server itself", "the primary of the inventory", "the Sentinels"
NODES = "any node of the cluster"


class Mode(typing.NamedTuple):
    name: str
    # one instance is the primary, and all others replicate it
    replicated: bool
    # Sentinels track the primary and perform failovers
    has_sentinels: bool
    # keys are divided among several primaries
    has_slots: bool
    # the instances connect to each other
    linked: bool
    client: str
    # a primary with replicas is switched over before a restart; otherwise it restarts in place, after its replicas
    switches_over_for_restart: bool


STANDALONE = Mode("standalone", False, False, False, False, SERVER, False)
REPLICATION = Mode("replication", True, False, False, True, PRIMARY, False)
SENTINEL = Mode("sentinel", True, True, False, True, SENTINELS, True)
CLUSTER = Mode("cluster", False, False, True, True, NODES, True)
_MODES = (STANDALONE, REPLICATION, SENTINEL, CLUSTER)
NAMES = tuple(mode.name for mode in _MODES)
LINKED = tuple(mode.name for mode in _MODES if mode.linked)
SHARDED = tuple(mode.name for mode in _MODES if mode.has_slots)
# Stands for an invalid redis_mode until validation rejects it.
UNKNOWN = Mode("", False, False, False, False, "", False)


def get_mode_by_name(name: object) -> Mode:
    """Return the mode with this name, or UNKNOWN."""
    return next((mode for mode in _MODES if mode.name == name), UNKNOWN)


# -- Commands that a deployment requires. They must not be renamed or denied.
#
# The lists follow the server's src/replication.c, src/sentinel.c and src/cluster.c. A denied command only causes a
# failure at the next reconnect.


MANAGEMENT_COMMANDS = ("acl", "auth", "bgsave", "command", "config", "info", "module", "ping")
REPLICATION_LINK_COMMANDS = ("client", "psync", "replconf", "role", "sync", "wait")
REPLICATION_COMMANDS = (*REPLICATION_LINK_COMMANDS, "failover", "replicaof")
# Slot migration sends keys from one node to another.
CLUSTER_COMMANDS = (*REPLICATION_LINK_COMMANDS, "asking", "cluster", "migrate", "restore-asking")
SENTINEL_COMMANDS = ("exec", "hello", "multi", "publish", "script", "slaveof", "subscribe")

# ACL rules for the commands that cluster clients need to discover the slot map.
CLUSTER_CLIENT_RULES = "+readonly +asking +command +cluster|slots +cluster|shards +cluster|nodes +cluster|info"


def list_required_commands(mode: str) -> dict[str, str]:
    """Return the Redis commands that a deployment mode needs, as {command: the component that needs it}."""
    found = dict.fromkeys(MANAGEMENT_COMMANDS, "Cistern")
    if get_mode_by_name(mode).replicated:
        found.update(dict.fromkeys(REPLICATION_COMMANDS, "replication"))
    if get_mode_by_name(mode).has_sentinels:
        found.update(dict.fromkeys(SENTINEL_COMMANDS, "Sentinel"))
    if get_mode_by_name(mode).has_slots:
        found.update(dict.fromkeys(CLUSTER_COMMANDS, "the cluster"))
    return found
