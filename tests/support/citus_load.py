"""A write workload for Citus that verifies that every acknowledged row exists.

Each row has a unique number. A write whose reply was lost may or may not have been committed, so it counts as an error
and its number is not reused.
"""

import contextlib
import threading
import time

import psycopg
from write_ledger import find_longest_gap

CONVERSATIONS = 64
# Reconnect regularly, so that a broken certificate or password change causes errors.
WRITES_PER_CONNECTION = 20
NUMBERS_PER_RUN = 10**9  # the range of row numbers reserved for one run


class Load:
    """Writes `rate` rows per second during a `with` block. `connection_options` are passed to psycopg.connect()."""

    def __init__(self, connection_options, writers=3, rate=60):
        self.connection_options, self.interval = connection_options, writers / rate
        self.first = int(time.time()) * NUMBERS_PER_RUN
        self.errors = []  # (seconds since the start, error message)
        self.acknowledged = {}  # {row number: monotonic time}
        self.began = self.ended = None
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._write, args=[each], daemon=True) for each in range(writers)]

    def __enter__(self):
        self.began = time.monotonic()
        for thread in self._threads:
            thread.start()
        self.wait_steady()
        return self

    def __exit__(self, *_error):
        self._stop.set()
        for thread in self._threads:
            thread.join()
        self.ended = time.monotonic()

    def _write(self, writer):
        number, connection = self.first + writer * (NUMBERS_PER_RUN // 100), None
        while not self._stop.is_set():
            number += 1
            sent = time.monotonic()
            try:
                if connection is None:
                    connection = psycopg.connect(**self.connection_options)
                connection.execute(
                    "INSERT INTO messages (conversation_id, message_id, sender_id, body) VALUES (%s, %s, %s, 'load')",
                    (number % CONVERSATIONS + 1, number, writer),
                )
                self.acknowledged[number] = time.monotonic()
            except psycopg.Error as error:
                self.errors.append((round(time.monotonic() - self.began, 2), " ".join(str(error).split())))
            if connection and (number % WRITES_PER_CONNECTION == 0 or number not in self.acknowledged):
                connection.close()
                connection = None
            self._stop.wait(max(0.02, sent + self.interval - time.monotonic()))
        if connection:
            connection.close()

    def wait_steady(self, writes=20, within=60):
        """Wait until `writes` more writes are acknowledged. Raise TimeoutError after `within` seconds."""
        goal, deadline = len(self.acknowledged) + writes, time.monotonic() + within
        while len(self.acknowledged) < goal:
            if time.monotonic() > deadline:
                raise TimeoutError(f"no steady load within {within} s; errors: {self.errors[-3:]}")
            time.sleep(0.05)

    def missing(self):
        """Return the numbers of the acknowledged rows that do not exist."""
        with psycopg.connect(**self.connection_options) as connection:
            found = connection.execute(
                "SELECT message_id FROM messages WHERE message_id BETWEEN %s AND %s",
                (self.first, self.first + NUMBERS_PER_RUN),
            )
            return sorted(set(self.acknowledged) - {number for (number,) in found})

    def gap(self):
        """Return the longest time, in seconds, without an acknowledged write."""
        return find_longest_gap(self.acknowledged.values(), self.began, self.ended)[0]

    def summary(self):
        return (
            f"{len(self.acknowledged)} writes in {self.ended - self.began:.1f} s, {len(self.errors)} errors, longest "
            f"without a write {self.gap():.2f} s"
        )


def create_conversations(connection):
    """Create the conversations that the workload's messages refer to."""
    rows = ", ".join(f"({number})" for number in range(1, CONVERSATIONS + 1))
    connection.execute(f"INSERT INTO conversations (conversation_id) VALUES {rows} ON CONFLICT DO NOTHING")


@contextlib.contextmanager
def assert_uninterrupted_writes(connection_options):
    """Write during the block, then assert that no write failed and no acknowledged row is missing."""
    with Load(connection_options, rate=20) as load:
        yield
        load.wait_steady(10)
    assert (load.errors, load.missing()) == ([], []), f"{load.summary()}: {load.errors[:3]}"
