"""Load on a Redis Cluster, by a client that finds its way by itself, and the account of it for each range of slots."""

import dataclasses
import itertools
import random
import time

import redis
from load import PATIENCE, Load
from redis.backoff import NoBackoff
from redis.cluster import ClusterNode, RedisCluster
from redis.crc import key_slot
from redis.exceptions import RedisClusterException
from redis.retry import Retry
from write_ledger import gaps, key_of

SLOTS = 16384


class Client(RedisCluster):
    """One that knows the commands from the first of its process.

    Each would ask for them, and reading that answer holds up all other threads, as if their servers were silent.
    """

    _commands = None

    def command(self, **options):
        Client._commands = Client._commands or super().command(**options)
        return dict(Client._commands)


class ClusterLoad(Load):
    """Writers and a reader on a cluster, whose `nodes` are (address, port); each client begins at another one.

    `parts` are {slot: the part of the slots that it is accounted to}, as a new cluster shares them where left out.
    """

    def __init__(self, nodes, password, parts=None, **options):
        super().__init__(password=password, **options)
        self.nodes = list(nodes)
        self.parts = parts or {slot: slot * 3 // SLOTS for slot in range(SLOTS)}

    def client(self, patience=PATIENCE):
        """Return a client of its own; what it does not repeat by itself is an attempt that is counted."""
        some = random.sample(self.nodes, len(self.nodes))
        return Client(
            startup_nodes=[ClusterNode(*each) for each in some],
            username=self.user,
            password=self.password,
            decode_responses=True,
            socket_timeout=patience,
            socket_connect_timeout=patience,
            retry=Retry(NoBackoff(), 0),
            protocol=2,
            driver_info=None,
            **self.encrypted,
        )

    def numbers(self, writer):
        """Yield those of each part in turn: by chance alone twenty keys in a row miss one, which looks like a gap."""
        numbers = super().numbers(writer)
        for part in itertools.cycle({*self.parts.values()}):
            yield next(n for n in numbers if self.part_of(writer, n) == part)

    def part_of(self, writer, n):
        return self.parts[key_slot(key_of(self.run, writer, n).encode())]

    def _failed(self, error, client):
        self.errors.note(error, time.monotonic())
        self._stop.wait(random.uniform(0.02, 0.05))

    def verify(self, within=30):
        """Ask the cluster for every write that was acknowledged; returns those that it does not have."""
        self._lost = self.missing(self.run, [write for each in self.writes for write in each], within)
        return self._lost

    def missing(self, run, writes, within=30):
        """Return those writes of a load that the cluster does not have."""
        until = time.monotonic() + within
        while True:
            try:
                client, lost = self.client(patience=5), []
                for some in batches(writes, 500):
                    answers = client.mget_nonatomic([write.key(run) for write in some])
                    lost += [write for write, answer in zip(some, answers, strict=True) if answer != str(write.n)]
                return lost
            except (redis.RedisError, RedisClusterException, OSError):
                if time.monotonic() > until:
                    raise
                time.sleep(0.2)

    def gaps(self):
        """Return each time in which no write of one part of the slots was acknowledged, and when it began.

        They are counted from the first write on: a client takes its time to learn of the cluster.
        """
        writes = list(itertools.chain(*self.writes))
        began, ended = min((write.at for write in writes), default=self.began), self.ended or time.monotonic()
        times = {part: [] for part in self.parts.values()}
        for write in writes:
            times[self.part_of(write.writer, write.n)].append(write.at)
        return [gap for each in times.values() for gap in gaps(each, began, ended)]

    def result(self):
        """Return the account; its longest gap is that of a part of the slots."""
        gap, when = max(self.gaps())
        return dataclasses.replace(super().result(), longest_write_gap=gap, gap_began=when - self.began)


def batches(entries, size):
    return [entries[begin : begin + size] for begin in range(0, len(entries), size)]
