"""Populate a Redis server, and dump its keys with their values and expiry times."""

import os

READ_COMMANDS = {
    "string": ("GET",),
    "list": ("LRANGE", 0, -1),
    "set": ("SMEMBERS",),
    "zset": ("ZRANGE", 0, -1, "WITHSCORES"),
    "hash": ("HGETALL",),
    "stream": ("XRANGE", "-", "+"),
}
BATCH_SIZE = 1000


def dump_keys(client):
    """Return {(database, key): (value, expiry time in milliseconds since the epoch)}. Requires Redis 7.0."""
    dump = {}
    for name in client.info("keyspace"):
        number = int(name[2:])
        client.execute_command("SELECT", number)
        keys = list(client.scan_iter(count=BATCH_SIZE))
        types = _run_pipelined(client, [("TYPE", key) for key in keys])
        values = _run_pipelined(client, [_build_read_command(kind, key) for kind, key in zip(types, keys)])
        expiry_times = _run_pipelined(client, [("PEXPIRETIME", key) for key in keys])
        values = [_parse_scores(value) if kind == "zset" else value for kind, value in zip(types, values)]
        dump.update({(number, key): (value, expiry) for key, value, expiry in zip(keys, values, expiry_times)})
    client.execute_command("SELECT", 0)
    return dump


def _build_read_command(kind, key):
    command, *arguments = READ_COMMANDS[kind]
    return command, key, *arguments


def _parse_scores(value):
    """Return {member: score}. Scores are floats because Redis versions format them differently."""
    return {member: float(score) for member, score in zip(value[::2], value[1::2])}


def _run_pipelined(client, commands):
    replies = []
    for begin in range(0, len(commands), BATCH_SIZE):
        pipeline = client.pipeline(transaction=False)
        for words in commands[begin : begin + BATCH_SIZE]:
            pipeline.execute_command(*words)
        replies += pipeline.execute()
    return replies


def write_mixed_keys(client, count):
    """Write `count` keys of all types, half of them with a TTL, plus one key each in databases 0 and 3."""
    pipeline = client.pipeline(transaction=False)
    for number in range(count):
        kind, key = number % 6, f"user_profile:{number}"
        if kind == 0:
            pipeline.set(key, f"value {number} \x00\r\n")
        elif kind == 1:
            pipeline.hset(key, mapping={f"field{each}": number for each in range(number % 200 + 1)})
        elif kind == 2:
            pipeline.sadd(key, *(f"member{each}" for each in range(number % 200 + 1)))
        elif kind == 3:
            pipeline.zadd(key, {f"member{each}": each / 3 for each in range(number % 20 + 1)})
        elif kind == 4:
            pipeline.rpush(key, *range(number % 20 + 1))
        else:
            pipeline.xadd(key, {"field": number})
        if number % 2:
            pipeline.expire(key, 100000 + number)
    pipeline.execute_command("SELECT", 3)
    pipeline.set("user_online:1", "elsewhere")
    pipeline.execute_command("SELECT", 0)
    pipeline.set("user_online:1", "here")
    pipeline.execute()


def write_random_keys(client, count):
    """Replace a server's data with random strings, which a backup repository cannot deduplicate."""
    client.flushall()
    client.mset({f"random:{number}": os.urandom(250).hex() for number in range(count)})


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
