"""Hash the values of randomly chosen keys, so that a test restore can verify that a backup has the same values."""

import random
import time

from ...redis import runtime

COUNT = 200
# In bytes. Reading a larger value would block the server noticeably.
MAX_VALUE_BYTES = 1 << 20


def sample_keys(connect, keyspace):
    """Pick about 200 random keys, and return {(database number, key): (hash of the value, expiry time)}.

    Larger databases contribute more keys. `keyspace` is {database number: key count}, and `connect(number)` returns a
    client for a database. The expiry time is a Unix time on this host's clock, or 0 for no expiry.
    """
    total = sum(keyspace.values())
    found = {}
    for number, keys in sorted(keyspace.items()):
        client = connect(number)
        for _each in range(max(1, COUNT * keys // total)):
            key = client.randomkey()
            if key is not None and (client.memory_usage(key, samples=5) or 0) <= MAX_VALUE_BYTES:
                found[(number, key)] = compute_key_digest(client, key)
    return found


def compute_key_digest(client, key):
    """Return (hash of a key's value, the key's expiry time), or ('', 0) if the value is missing or cannot be hashed."""
    found, ttl_ms = runtime.hash_value(client.execute_command, key), client.pttl(key)
    return (found, round(time.time() + ttl_ms / 1000, 1) if ttl_ms >= 0 else 0) if found else ("", 0)


def select_unchanged_sampled_keys(connect, drawn):
    """Read the sampled Redis keys again, and return those whose value and expiry time have not changed.

    A backup taken between the two reads must contain these values. `drawn` is the result of sample_keys(), and the
    result has the same form.
    """
    return {
        (number, key): was
        for (number, key), was in drawn.items()
        if has_same_digest_and_expiry(compute_key_digest(connect(number), key), was)
    }


def has_same_digest_and_expiry(one, other):
    """Whether two samples of a key have the same value hash, and expiry times within 2 seconds of each other."""
    return one[0] == other[0] and bool(one[0]) and abs(one[1] - other[1]) < 2


def serialize_samples(drawn):
    """Convert sampled Redis keys to a JSON-serializable list of [database number, key, value hash, expiry time].

    Key names may contain arbitrary bytes, so they are decoded as Latin-1.
    """
    return [[number, key.decode("latin-1"), *of] for (number, key), of in drawn.items()]


def deserialize_samples(listed):
    return {(number, key.encode("latin-1")): (digest, expires) for number, key, digest, expires in listed}


def format_example_key_names(drawn, count=3):
    """Return a few random key names for an error message."""
    names = sorted(f"{key.decode('utf-8', 'replace')} (db {number})" for number, key in drawn)
    return ", ".join(random.sample(names, min(count, len(names))))
