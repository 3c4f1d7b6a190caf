"""Which events drop keys of several slots, which a cluster refuses in one command. Pure."""

from ansible_collections.cistern.core.plugins.module_utils.cache.key_patterns import Pattern


def scattered(policy):
    """Return the events whose keys need not be in one slot."""
    found = []
    for event in policy["events"]:
        rules = [text for family in policy["families"].values() for text in family["invalidated_by"].get(event) or ()]
        patterns = [Pattern(text) for text in rules]
        tags = {tuple(pattern.tag()) for pattern in patterns}
        several = len(patterns) > 1 or any(kind == "any" for pattern in patterns for kind, _value in pattern.parts)
        if several and (len(tags) > 1 or ("any", "*") in next(iter(tags))):
            found.append(event)
    return found


def warning(policy):
    """Return what an application of a cluster has to know of its events, None where there is nothing."""
    events = scattered(policy)
    if not events:
        return None
    return (
        f"[CACHE_EVENT_CROSS_SLOT] {policy['deployment']} is a cluster, "
        "and the keys that an event drops are in several slots "
        f"({', '.join(events)}): an application that drops them by one DEL or in one transaction gets CROSSSLOT. "
        "Let it drop them one by one, or give their families one hash tag, such as user_profile:{<user_id>}"
    )
