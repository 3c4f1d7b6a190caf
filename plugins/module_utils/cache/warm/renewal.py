"""Renew the keys of a family that is warmed on a schedule, so that they do not expire between two runs.

A value that differs from the source may be stale, or newer than the source. To tell which, each run records a digest of
the values that it wrote: only a value that is unchanged since then is replaced. Any other value keeps its own TTL.
"""

from __future__ import annotations

import enum
from collections.abc import Sequence

from ...redis.connection import Connection, pack_command
from . import checkpoint

# Keys per pipeline of EXISTS.
BATCH = 1000

# ARGV: keep or replace, the type, the TTL in milliseconds, the key's recorded digest ("" if the key did not exist
# before the source was read), and the arguments of the write command. Returns {Action, the digest to record}, with the
# digest 0 for a value that is not the source's.
# The digest is a sum, because Redis returns the elements of hashes and sets in any order.
SCRIPT = """
local key, mode, kind, ttl, recorded = KEYS[1], ARGV[1], ARGV[2], ARGV[3], tonumber(ARGV[4])
local function digest(items, first, score)
  local sum, seen = 0, {}
  for at = first, #items, (kind == 'hash' or kind == 'zset') and 2 or 1 do
    local entry = items[at]
    if kind == 'list' then
      entry = (at - first) .. ':' .. entry
    elseif kind == 'hash' then
      entry = #entry .. ':' .. entry .. items[at + 1]
    elseif kind == 'zset' then
      entry = string.format('%.17g:', tonumber(items[at + score]) or 0) .. items[at + 1 - score]
    end
    local hash = redis.sha1hex(entry)
    if not seen[hash] then
      seen[hash] = true
      sum = (sum + tonumber(hash:sub(1, 6), 16) * 2 ^ 24 + tonumber(hash:sub(7, 12), 16)) % 2 ^ 48
    end
  end
  return sum + 1
end
local function read()
  if kind == 'string' then return {redis.call('GET', key)} end
  if kind == 'list' then return redis.call('LRANGE', key, 0, -1) end
  if kind == 'zset' then return redis.call('ZRANGE', key, 0, -1, 'WITHSCORES') end
  return redis.call(kind == 'hash' and 'HGETALL' or 'SMEMBERS', key)
end

local wanted, found = digest(ARGV, 5, 0), redis.call('TYPE', key).ok
if found == 'none' then
  if recorded then return {3, 0} end
else
  local current = found == kind and digest(read(), 1, 1) or -1
  if current == wanted then
    redis.call('PEXPIRE', key, ttl)
    return {2, wanted}
  end
  if mode == 'keep' and current ~= recorded then return {0, 0} end
end
if kind == 'string' then
  redis.call('SET', key, ARGV[5], 'PX', ttl)
  return {1, wanted}
end
redis.call('DEL', key)
local writer = ({hash = 'HSET', list = 'RPUSH', set = 'SADD', zset = 'ZADD'})[kind]
for first = 5, #ARGV, 1000 do
  redis.call(writer, key, unpack(ARGV, first, math.min(first + 999, #ARGV)))
end
redis.call('PEXPIRE', key, ttl)
return {1, wanted}
"""


class Action(enum.IntEnum):
    """What SCRIPT did with a key."""

    KEPT = 0
    WRITTEN = 1
    RENEWED = 2
    # The key was deleted after the source was read, so the row may be stale and was not written.
    INVALIDATED = 3


class Digests:
    """The digests of one family's values, by key. The file at `path` has those of the previous run."""

    def __init__(self, path: str) -> None:
        self._path = path
        # The keys of the previous run that existed before this run read the source.
        self.present: dict[str, int] = {}
        self._current: dict[str, int] = {}

    def load(self, connection: Connection) -> None:
        """Fill `present`. Call it before reading the source, so that a later deletion is known to be newer."""
        saved = checkpoint.read_record(self._path, dict[str, int]) or {}
        keys = list(saved)
        for start in range(0, len(keys), BATCH):
            self.present.update((key, saved[key]) for key in select_existing(connection, keys[start : start + BATCH]))

    def record(self, keys: Sequence[str], replies: Sequence[object]) -> list[Action]:
        """Record the digests in the replies of SCRIPT for these keys, and return its actions. Errors are ignored."""
        results = [(key, reply) for key, reply in zip(keys, replies) if isinstance(reply, list)]
        self._current.update((key, digest) for key, (_action, digest) in results)
        return [action for _key, (action, _digest) in results]

    def save(self, is_complete: bool) -> None:
        """After a complete run, forget the keys that are no longer in the source."""
        if self._current:
            # Key names can be secret, for example session IDs.
            checkpoint.write_record(self._path, self._current if is_complete else self.present | self._current, 0o600)


def select_existing(connection: Connection, keys: Sequence[str]) -> list[str]:
    """Return the keys that exist. The connection must have no unread replies."""
    connection.send(b"".join(pack_command("EXISTS", key.encode(errors="replace")) for key in keys))
    return [key for key, reply in zip(keys, connection.read_replies(len(keys))) if reply == 1]
