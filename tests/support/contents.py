"""All that a server holds: each key with its value, as its type is read, and when it expires."""

import os

READS = {
    "string": ("GET",),
    "list": ("LRANGE", 0, -1),
    "set": ("SMEMBERS",),
    "zset": ("ZRANGE", 0, -1, "WITHSCORES"),
    "hash": ("HGETALL",),
    "stream": ("XRANGE", "-", "+"),
}
PAGE = 1000


def contents(client):
    """Return {(database, key): (value, when it expires in milliseconds since the epoch)} from Redis 7.0 on."""
    found = {}
    for name in client.info("keyspace"):
        number = int(name[2:])
        client.execute_command("SELECT", number)
        keys = list(client.scan_iter(count=PAGE))
        kinds = _together(client, [("TYPE", key) for key in keys])
        values = _together(client, [_read(kind, key) for kind, key in zip(kinds, keys)])
        ends = _together(client, [("PEXPIRETIME", key) for key in keys])
        values = [_scored(value) if kind == "zset" else value for kind, value in zip(kinds, values)]
        found.update({(number, key): (value, end) for key, value, end in zip(keys, values, ends)})
    client.execute_command("SELECT", 0)
    return found


def _read(kind, key):
    command, *more = READS[kind]
    return command, key, *more


def _scored(value):
    """Return members with their scores as numbers, which a newer server spells otherwise."""
    return {member: float(score) for member, score in zip(value[::2], value[1::2])}


def _together(client, commands):
    answers = []
    for begin in range(0, len(commands), PAGE):
        pipeline = client.pipeline(transaction=False)
        for words in commands[begin : begin + PAGE]:
            pipeline.execute_command(*words)
        answers += pipeline.execute()
    return answers


def fill(client, count):
    """Put so many keys of every type into a server, half of them with a time to live, some in another database."""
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


def fill_random(client, count):
    """Replace a server's data with random strings, which a backup repository cannot deduplicate."""
    client.flushall()
    client.mset({f"random:{number}": os.urandom(250).hex() for number in range(count)})
