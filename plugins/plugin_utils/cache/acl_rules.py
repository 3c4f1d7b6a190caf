"""Build ACL SETUSER rules for access to the key families of a cache."""

from ...module_utils.cache.key_patterns import Pattern
from ...module_utils.redis import modes
from . import policy

# The ACL category of each type. A family of type `any` gets all of these instead of @read, because @read includes SCAN,
# which reveals every key name.
TYPES = {
    "string": "@string",
    "hash": "@hash",
    "list": "@list",
    "set": "@set",
    "zset": "@sortedset",
    "stream": "@stream",
}
# Commands for keys of any type. HEALTH then removes dangerous commands such as SORT and RESTORE, and restores INFO for
# health checks.
KEYS = "+del +unlink +exists +touch +type +ttl +pttl +expire +expireat +pexpire +pexpireat +persist"
CONNECTION = "+@connection +@transaction"
HEALTH = "-@dangerous +info"
WARMING = "+ping +info +role +exists +del +set +hset +rpush +sadd +zadd +pexpire +evalsha +script|load"


def build_key_rules(families):
    """Return the ACL key patterns (~pattern) that allow access to these cache key families, {name: family}."""
    return [f"~{key}" for key in sorted({Pattern(family["key"]).build_matcher({})[0] for family in families.values()})]


def build_application_rules(declared, divided):
    """Return the minimal Redis ACL rules for an application that uses the cache, as one string.

    `declared` is the value of cache_families. The result is "" if there are no cache key families. Pass `divided=True`
    for a Redis Cluster, to also allow the commands that cluster clients need.
    """
    families = {} if declared is None else policy.merge_key_families_with_defaults(declared)
    family_types = {family["type"] for family in families.values()}
    types = sorted(f"+{name}" for kind, name in TYPES.items() if family_types & {kind, "any"})
    rules = [
        *build_key_rules(families),
        CONNECTION,
        KEYS,
        *types,
        HEALTH,
        *([modes.CLUSTER_CLIENT_RULES] if divided else []),
    ]
    return " ".join(rules) if families else ""


def build_cache_warming_acl_rules(declared, divided):
    """Return the Redis ACL rules of the user that warms the cache, as one string.

    `declared` is the value of cache_families. The result is "" if no cache key family is warmed. Pass `divided=True`
    for a Redis Cluster, to also allow CLUSTER NODES.
    """
    patterns = (
        build_key_rules(policy.select_key_families_with_warming(policy.merge_key_families_with_defaults(declared)))
        if declared
        else []
    )
    return " ".join([*patterns, WARMING, *(["+cluster|nodes"] if divided else [])]) if patterns else ""
