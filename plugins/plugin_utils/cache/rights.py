"""What may be done with the key families of a cache, as ACL SETUSER spells it."""

from ansible_collections.cistern.core.plugins.module_utils.cache.key_patterns import Pattern
from ansible_collections.cistern.core.plugins.module_utils.redis import commands as redis_commands
from ansible_collections.cistern.core.plugins.plugin_utils.cache import policy as cache_policy

# The commands of each type. Those of all types and no others are for a family of any: @read has SCAN, which tells the
# names of all keys.
TYPES = {
    "string": "@string",
    "hash": "@hash",
    "list": "@list",
    "set": "@set",
    "zset": "@sortedset",
    "stream": "@stream",
}
# Of keys whatever their type. Then goes what is dangerous, such as SORT and RESTORE, and INFO comes back, for a page
# of health.
KEYS = "+del +unlink +exists +touch +type +ttl +pttl +expire +expireat +pexpire +pexpireat +persist"
CONNECTION = "+@connection +@transaction"
HEALTH = "-@dangerous +info"
WARMING = "+ping +info +role +exists +del +set +hset +rpush +sadd +zadd +pexpire +evalsha +script|load"


def keys(of_families):
    """Return the patterns of the keys of these families."""
    return [f"~{key}" for key in sorted({Pattern(family["key"]).matcher({})[0] for family in of_families.values()})]


def of_application(declared, divided):
    """Return what an application needs for its cache and nothing else; '' where it has none.

    `divided` says whether each server has the keys of some slots alone.
    """
    known = {} if declared is None else cache_policy.resolve_families(declared)
    of_families = {family["type"] for family in known.values()}
    types = sorted(f"+{name}" for kind, name in TYPES.items() if of_families & {kind, "any"})
    rules = [*keys(known), CONNECTION, KEYS, *types, HEALTH, *([redis_commands.CLIENTS_OF_CLUSTER] if divided else [])]
    return " ".join(rules) if known else ""


def of_warming(declared, divided):
    """Return the ACL rules of the user that warms the cache, or "" if no family is warmed.

    `declared` is cache_families. `divided` is true in Redis Cluster, where the user must also read the slot map.
    """
    patterns = keys(cache_policy.select_warmed(cache_policy.resolve_families(declared))) if declared else []
    return " ".join([*patterns, WARMING, *(["+cluster|nodes"] if divided else [])]) if patterns else ""
