"""Delete keys by pattern, with SCAN and batched UNLINK."""

from .key_patterns import Pattern

# Keys per SCAN and per UNLINK. Each call takes well under a millisecond.
PAGE = 1000
BATCH = 500
# Keys remembered for deduplication when counting, at 60 bytes each. Beyond this limit, a key that SCAN returns twice
# (possible while the hash table shrinks) is counted twice.
MAX_REMEMBERED_KEYS = 1_000_000


def find_keys(client, target):
    """Yield the Redis keys that match a cache key pattern, in lists of at most BATCH keys.

    `target` has the `pattern` and the `values` of its placeholders. If these identify a single key, it is looked up
    with EXISTS instead of SCAN.
    """
    pattern = Pattern(target["pattern"])
    if not pattern.can_match_multiple_keys(target["values"]):
        key = pattern.substitute(target["values"]).encode()
        if client.exists(key):
            yield [key]
        return
    glob, regex = pattern.build_matcher(target["values"])
    cursor, pending = 0, {}
    while True:
        cursor, keys = client.scan(cursor=cursor, match=glob, count=PAGE)
        # SCAN can return a key twice.
        pending.update(dict.fromkeys(key for key in keys if regex.fullmatch(key)))
        while len(pending) >= BATCH or (pending and not cursor):
            batch = list(pending)[:BATCH]
            for key in batch:
                del pending[key]
            yield batch
        if not cursor:
            return


def count_keys(client, target, earlier=()):
    """Count the Redis keys that match the key pattern in `target`. Return (count, up to three example keys).

    `earlier` lists the patterns that were already counted. Their keys are skipped, so that no key is counted twice.
    """
    excluded = [Pattern(each["pattern"]).build_matcher(each["values"])[1] for each in earlier]
    examples: list = []
    seen: set = set()
    number = 0
    for batch in find_keys(client, target):
        keys = [key for key in batch if hash(key) not in seen and not any(each.fullmatch(key) for each in excluded)]
        seen.update(hash(key) for key in keys[: MAX_REMEMBERED_KEYS - len(seen)])
        number += len(keys)
        examples = (examples + keys)[:3]
    return number, examples


def delete_keys(client, target):
    """UNLINK the keys that match an invalidation pattern. Return (number deleted, up to three example keys)."""
    examples: list = []
    deleted = 0
    for batch in find_keys(client, target):
        deleted += client.unlink(*batch)
        examples = (examples + batch)[:3]
    return deleted, examples
