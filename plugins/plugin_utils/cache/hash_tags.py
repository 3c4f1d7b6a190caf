"""Find cache invalidation events whose keys span several slots, which Redis Cluster rejects in one command."""

from ...module_utils.cache.key_patterns import Pattern


def find_cross_slot_invalidation_events(policy):
    """Return the cache invalidation events whose keys can be in different Redis Cluster slots."""
    found = []
    for event in policy["events"]:
        rules = [text for family in policy["families"].values() for text in family["invalidated_by"].get(event) or ()]
        patterns = [Pattern(text) for text in rules]
        tags = {tuple(pattern.get_hash_tag_parts()) for pattern in patterns}
        several = len(patterns) > 1 or any(kind == "any" for pattern in patterns for kind, _value in pattern.parts)
        if several and (len(tags) > 1 or ("any", "*") in next(iter(tags))):
            found.append(event)
    return found


def format_cross_slot_invalidation_warning(policy):
    """Return a warning about the invalidation events that delete keys in several cluster slots, or None."""
    events = find_cross_slot_invalidation_events(policy)
    if not events:
        return None
    return (
        f"[CACHE_EVENT_CROSS_SLOT] {policy['deployment']} is a Redis Cluster, and some invalidation events delete "
        f"keys in several slots ({', '.join(events)}). A single DEL or transaction for these keys fails with "
        "CROSSSLOT. Delete them individually, or give their key families a common hash tag, such as "
        "user_profile:{<user_id>}"
    )
