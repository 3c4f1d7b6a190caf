"""A Redis Cluster workload that measures write gaps separately for each range of slots."""

import dataclasses
import itertools
import random
import time

import redis
from load import TIMEOUT, Load, write_in_script, write_plainly
from redis.backoff import NoBackoff
from redis.cluster import ClusterNode, RedisCluster
from redis.crc import key_slot
from redis.exceptions import RedisClusterException
from redis.retry import Retry
from write_ledger import compute_gaps, make_key

SLOTS = 16384


class Client(RedisCluster):
    """A cluster client that caches the COMMAND reply for the whole process.

    Parsing that reply for every new client would stall the other threads, which would look like a server outage.
    """

    _commands = None

    def command(self, **options):
        Client._commands = Client._commands or super().command(**options)
        return dict(Client._commands)


class ClusterLoad(Load):
    """Writers and a reader on a cluster. `nodes` is [(address, port)]; each client starts from a random node.

    `parts` maps each slot to the slot range in which its gaps are measured. The default is three equal ranges.
    """

    # A transaction does not follow redirections without retries. Servers store and replicate a script as one.
    methods = (write_plainly, write_in_script)

    def __init__(self, nodes, password, parts=None, **options):
        super().__init__(password=password, **options)
        self.nodes = list(nodes)
        self.parts = parts or {slot: slot * 3 // SLOTS for slot in range(SLOTS)}

    def client(self, timeout=TIMEOUT):
        """Return a new client without retries, so that every failed attempt is counted."""
        shuffled = random.sample(self.nodes, len(self.nodes))
        return Client(
            startup_nodes=[ClusterNode(*each) for each in shuffled],
            username=self.user,
            password=self.password,
            decode_responses=True,
            socket_timeout=timeout,
            socket_connect_timeout=timeout,
            retry=Retry(NoBackoff(), 0),
            protocol=2,
            driver_info=None,
            **self.encrypted,
        )

    def numbers(self, writer):
        """Yield key numbers that cycle through the slot ranges. Random keys could skip a range and look like a gap."""
        numbers = super().numbers(writer)
        for part in itertools.cycle({*self.parts.values()}):
            yield next(n for n in numbers if self.part_of(writer, n) == part)

    def part_of(self, writer, n):
        return self.parts[key_slot(make_key(self.run, writer, n).encode())]

    def _failed(self, error, client):
        self.errors.note(error, time.monotonic())
        self._stop.wait(random.uniform(0.02, 0.05))

    def verify(self, within=30):
        """Return the acknowledged writes that are missing from the cluster."""
        self._lost = self.missing(self.run, [write for each in self.writes for write in each], within)
        return self._lost

    def missing(self, run, writes, within=30):
        """Return the given writes that are missing from the cluster. Retry errors for `within` seconds."""
        deadline = time.monotonic() + within
        while True:
            try:
                client, lost = self.client(timeout=5), []
                for batch in split_into_batches(writes, 500):
                    values = client.mget_nonatomic([write.key(run) for write in batch])
                    lost += [write for write, value in zip(batch, values, strict=True) if value != str(write.n)]
                return lost
            except (redis.RedisError, RedisClusterException, OSError):
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.2)

    def gaps(self):
        """Return (duration, start time) of each interval without an acknowledged write in a slot range.

        Measurement starts at the first write, because clients need time to discover the cluster.
        """
        writes = list(itertools.chain(*self.writes))
        began, ended = min((write.at for write in writes), default=self.began), self.ended or time.monotonic()
        times = {part: [] for part in self.parts.values()}
        for write in writes:
            times[self.part_of(write.writer, write.n)].append(write.at)
        return [gap for each in times.values() for gap in compute_gaps(each, began, ended)]

    def result(self):
        """Return the Result, with the longest write gap of any slot range."""
        gap, when = max(self.gaps())
        return dataclasses.replace(super().result(), longest_write_gap=gap, gap_began=when - self.began)


def split_into_batches(entries, size):
    return [entries[begin : begin + size] for begin in range(0, len(entries), size)]
