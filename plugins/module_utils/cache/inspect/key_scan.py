"""Scan a server's keyspace in small, throttled pages, without writing keys or reading values.

Each page is one call of a read-only script that returns the keys with their TTLs, sizes and types. If scripts are
denied, pipelined commands are used instead.
"""

import hashlib
import struct
import time

from ...redis.connection import redis
from .. import node

# Keys per page. A client waits for at most one page, about 50 us. Mean client latency rises by 2% with 8 keys and by 5%
# with 16 (bench/cache_report.py).
PAGE = 8
# Maximum fraction of the server's time that the scan uses, regardless of the requested rate.
SHARE = 0.15
MEASURE_INTERVAL_SECONDS = 0.5
# The scan catches up on delays of at most this many seconds.
MAX_CATCH_UP_SECONDS = 0.25
# The minimum pause between pages, as a multiple of the server time per page.
MIN_PAUSE_FACTOR = 2
TYPES = ("none", "string", "hash", "list", "set", "zset", "stream", "other")
UNKNOWN_COMMAND_ERRORS = ("unknown command", "ERR unknown command")
# Script error in Redis Cluster if another node owns the key, or if this node is a replica.
NON_LOCAL_KEY_ERROR = "access a non local key"
COMMANDS = {
    "script": ("evalsha_ro", "evalsha", "eval_ro", "eval"),
    "commands": ("scan", "pttl", "type", "memory|usage", "memory"),
}

# Keys that expire between SCAN and PTTL are omitted.
SCRIPT = """
local types = {string = 1, hash = 2, list = 3, set = 4, zset = 5, stream = 6}
local page = redis.call('SCAN', ARGV[1], 'COUNT', ARGV[2])
local keys, told, n = {}, {}, 0
for _, key in ipairs(page[2]) do
  local ttl = redis.call('PTTL', key)
  local bytes = ttl ~= -2 and redis.call('MEMORY', 'USAGE', key)
  if bytes then
    n = n + 1
    keys[n] = key
    told[n] = struct.pack('<i8I8I4I4', ttl, bytes, types[redis.call('TYPE', key)['ok']] or 7, #key)
  end
end
return {page[1], table.concat(keys), table.concat(told)}
"""
SHA = hashlib.sha1(SCRIPT.encode(), usedforsecurity=False).hexdigest()
RECORD = struct.Struct("<qQII")


class Scan:
    """A rate-limited SCAN of a Redis keyspace.

    Its statistics are `keys`, `pages`, elapsed `seconds`, and `busy` seconds of server time.
    """

    def __init__(self, client, rate, by="script", share=SHARE, page=PAGE):
        self.client, self.rate, self.by, self.share, self.page = client, rate, by, share, page
        self.keys, self.pages, self.busy, self.seconds = 0, 0, 0.0, 0.0
        version = client.info("server")["redis_version"]
        # EVAL_RO and EVALSHA_RO require Redis 7.0.
        self.suffix = "_RO" if int(version.split(".")[0]) >= 7 else ""
        # An estimate, until commandstats provides a measurement.
        self._page_seconds = page * 5e-6
        self._measured_at = self._stats = None

    def iter_key_batches(self, client):
        """Scan the keys of one Redis database, and yield one list per SCAN page.

        Each entry is (key, TTL, memory usage in bytes, type). The TTL is in milliseconds, or -1 if the key has none.
        """
        scan_start = next_page_at = time.perf_counter()
        cursor = 0
        while True:
            page_start = time.perf_counter()
            cursor, keys = self._scan_page(client, cursor)
            self.keys += len(keys)
            self.pages += 1
            self._measure_server_time_per_scan_page(page_start)
            yield keys
            if not cursor:
                break
            # An empty page also costs server time.
            pause = max(max(len(keys), self.page / 4) / self.rate, self._page_seconds / self.share)
            next_page_at = max(next_page_at, page_start - MAX_CATCH_UP_SECONDS) + pause
            time.sleep(max(MIN_PAUSE_FACTOR * self._page_seconds, next_page_at - time.perf_counter()))
        self.seconds += time.perf_counter() - scan_start
        self._measure_server_time_per_scan_page(None)

    def _measure_server_time_per_scan_page(self, now):
        """Periodically measure how much time Redis spends on one batch of scanned keys, from INFO commandstats."""
        if now is not None and self._measured_at is not None and now - self._measured_at < MEASURE_INTERVAL_SECONDS:
            return
        records = self.client.info("commandstats")
        scan_stats = [records[f"cmdstat_{name}"] for name in COMMANDS[self.by] if f"cmdstat_{name}" in records]
        spent, pages = sum(each["usec"] for each in scan_stats) / 1e6, self.pages
        if self._stats and self._stats[0] == self.by and pages > self._stats[2]:
            used = max(0.0, spent - self._stats[1])
            self._page_seconds = used / (pages - self._stats[2])
            self.busy += used
        self._measured_at, self._stats = now, (self.by, spent, pages)

    def _scan_page(self, client, cursor):
        if self.by == "script":
            try:
                return self._scan_with_script(client, cursor)
            except redis.ResponseError as error:
                if NON_LOCAL_KEY_ERROR in str(error):
                    return self._scan_with_commands(client, cursor)
                # Denied by the ACL, or disabled with rename-command.
                refused = isinstance(error, redis.exceptions.NoPermissionError) or str(error).startswith(
                    UNKNOWN_COMMAND_ERRORS
                )
                if not refused:
                    raise
                self.by = "commands"
        return self._scan_with_commands(client, cursor)

    def _scan_with_script(self, client, cursor):
        words = (0, cursor, self.page)
        try:
            cursor, keys, records = client.execute_command(f"EVALSHA{self.suffix}", SHA, *words)
        except redis.exceptions.NoScriptError:
            cursor, keys, records = client.execute_command(f"EVAL{self.suffix}", SCRIPT, *words)
        found, offset = [], 0
        for ttl, size, kind, length in RECORD.iter_unpack(records):
            found.append((keys[offset : offset + length], ttl, size, TYPES[kind]))
            offset += length
        return int(cursor), found

    def _scan_with_commands(self, client, cursor):
        cursor, names = client.scan(cursor, count=self.page)
        pipeline = client.pipeline(transaction=False)
        for name in names:
            pipeline.pttl(name).memory_usage(name).type(name)
        try:
            replies = iter(pipeline.execute())
        except redis.ResponseError as error:
            if not node.is_redirect(error):
                raise
            # Retry with READONLY, which allows reads on a replica. Keys that have migrated to another node are omitted.
            commands = [(command, name) for name in names for command in ("PTTL", "MEMORY USAGE", "TYPE")]
            replies = iter(node.run_key_commands(client, commands))
        found = []
        for name, ttl, size, kind in zip(names, *[replies] * 3):
            if ttl != -2 and size is not None:
                kind = kind.decode()
                found.append((name, ttl, size, kind if kind in TYPES else "other"))
        return cursor, found
