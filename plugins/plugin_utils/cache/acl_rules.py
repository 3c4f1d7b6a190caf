"""Build ACL SETUSER rules for access to the key families of a cache."""

from __future__ import annotations

from collections.abc import Iterable

from ...module_utils.cache.key_patterns import Pattern
from ...module_utils.cache.policy import Family
from ...module_utils.host.findings import Finding
from ...module_utils.redis import modes
from . import policy

# The ACL category of each type. A family of type `any` gets all of these instead of @read, which also has commands
# that ignore key patterns, such as RANDOMKEY.
TYPES = {
    "string": "@string",
    "hash": "@hash",
    "list": "@list",
    "set": "@set",
    "zset": "@sortedset",
    "stream": "@stream",
}
# Commands for keys of any type. HEALTH then removes dangerous commands such as SORT and RESTORE, and restores INFO for
# health checks and ROLE, with which Sentinel clients verify the primary.
KEYS = "+del +unlink +exists +touch +type +ttl +pttl +expire +expireat +pexpire +pexpireat +persist"
# For invalidation by pattern. Redis does not filter its reply by ACL, so it returns the names of all keys.
SCAN = "+scan"
CONNECTION = "+@connection +@transaction"
HEALTH = "-@dangerous +info +role"
WARMING = "+ping +info +role +exists +del +set +hset +rpush +sadd +zadd +pexpire +evalsha +script|load"
# Renewal compares the cached value with the source.
RENEWAL = "+type +get +hgetall +lrange +smembers +zrange"


def build_key_rules(families: Iterable[Family]) -> list[str]:
    """Return the ACL key patterns (~pattern) for these key families. Raises ValueError for an invalid pattern."""
    globs = sorted({Pattern(family.key).build_matcher({})[0] for family in families})
    if "" in globs:
        raise ValueError(Finding("CACHE_PATTERN_MISSING", "a key family has no `key`", subject="cache_families"))
    return [f"~{glob}" for glob in globs]


def build_application_rules(declared: object, divided: bool) -> str:
    """Return the minimal Redis ACL rules for an application that uses the cache, as one string.

    `declared` is the value of cache_families. The result is "" if there are no cache key families. Pass `divided=True`
    for a Redis Cluster, to also allow the commands that cluster clients need.
    """
    families = policy.resolve_families(declared).values()
    family_types = {family.type for family in families}
    types = sorted(f"+{name}" for kind, name in TYPES.items() if family_types & {kind, "any"})
    rules = [*build_key_rules(families), CONNECTION, KEYS, SCAN, *types, HEALTH]
    return " ".join([*rules, *([modes.CLUSTER_CLIENT_RULES] if divided else [])]) if families else ""


def build_cache_warming_acl_rules(declared: object, divided: bool) -> str:
    """Return the Redis ACL rules of the user that warms the cache, as one string.

    `declared` is the value of cache_families. The result is "" if no cache key family is warmed. Pass `divided=True`
    for a Redis Cluster, to also allow CLUSTER NODES.
    """
    patterns = build_key_rules(family for family in policy.resolve_families(declared).values() if family.warm)
    return " ".join([*patterns, WARMING, RENEWAL, *(["+cluster|nodes"] if divided else [])]) if patterns else ""
