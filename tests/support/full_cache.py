"""Fill a Redis server up to maxmemory."""

import os


def fill_cache(client, prefix="filler", ttl=None):
    """Write keys until the server evicts some or is out of memory."""
    evicted = client.info("stats")["evicted_keys"]
    for begin in range(0, 1_000_000, 50):
        pipeline = client.pipeline(transaction=False)
        for number in range(begin, begin + 50):
            pipeline.set(f"{prefix}:{number}", os.urandom(1000).hex(), ex=ttl)
        replies = pipeline.execute(raise_on_error=False)
        if "maxmemory" in str(replies[-1]) or client.info("stats")["evicted_keys"] > evicted:
            return
        assert not isinstance(replies[-1], Exception), replies[-1]
    raise AssertionError("the server did not reach maxmemory")
