"""The Redis deployment modes, such as Sentinel and cluster, and the properties that distinguish them."""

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
_MODES = (
    STANDALONE,
    Mode("replication", True, False, False, True, PRIMARY, False),
    Mode("sentinel", True, True, False, True, SENTINELS, True),
    Mode("cluster", False, False, True, True, NODES, True),
)
NAMES = tuple(mode.name for mode in _MODES)
LINKED = tuple(mode.name for mode in _MODES if mode.linked)
SHARDED = tuple(mode.name for mode in _MODES if mode.has_slots)
# Stands for an invalid redis_mode until validation rejects it.
UNKNOWN = Mode("", False, False, False, False, "", False)


def get_mode_by_name(name):
    """Return the mode with this name, or UNKNOWN."""
    return next((mode for mode in _MODES if mode.name == name), UNKNOWN)


def get_deployment_mode(deployment):
    return get_mode_by_name(deployment["mode"])
