"""A Citus workload that moves money between accounts in different shards, so the total must stay constant.

Usage: tests/support/citus_transfers.py INVENTORY    creates the tables on a cluster without standbys

Each transfer also inserts a numbered row, which shows whether an acknowledged commit was lost.
"""

import contextlib
import itertools
import os
import random
import socket
import sys
import threading
import time

import nodes
import psycopg
from waiting import wait_for
from write_ledger import find_longest_gap

ACCOUNTS, OPENING_BALANCE = 64, 1000
TOTAL = ACCOUNTS * OPENING_BALANCE
WRITERS, PAUSE_SECONDS = 3, 0.1
RECOVERY_SECONDS = 180
SCHEMA = (
    "CREATE TABLE currencies (code text PRIMARY KEY)",
    "CREATE TABLE accounts (account_id bigint PRIMARY KEY, balance bigint NOT NULL)",
    "CREATE TABLE transfers (account_id bigint, transfer_id bigint, PRIMARY KEY (account_id, transfer_id))",
    "SELECT create_reference_table('currencies')",
    "SELECT create_distributed_table('accounts', 'account_id', shard_count => 4)",
    "SELECT create_distributed_table('transfers', 'account_id', colocate_with => 'accounts')",
    "INSERT INTO currencies VALUES ('EUR')",
    f"INSERT INTO accounts SELECT n, {OPENING_BALANCE} FROM generate_series(0, {ACCOUNTS - 1}) n",
)


def build_connection_options(coordinators):
    """Return psycopg options that connect to the primary among these nodes, and that detect a dead host."""
    return {
        **coordinators[0].place(),
        "host": ",".join(node.vars["citus_address"] for node in coordinators),
        "target_session_attrs": "read-write",
        "connect_timeout": 2,
        "keepalives_idle": 2,
        "keepalives_interval": 1,
        "tcp_user_timeout": 5000,
    }


def read_totals(connection_options):
    """Return (number of accounts, sum of their balances)."""
    with psycopg.connect(**connection_options) as connection:
        return connection.execute("SELECT count(*), sum(balance) FROM accounts").fetchone()


class Transfers:
    """Makes transfers during a `with` block. All writers must succeed at its start and at its end.

    `errors` lists (seconds since the start, message). `acknowledged` has {transfer ID: monotonic time} for each writer.
    """

    writers, has_pauses = WRITERS, True

    def __init__(self, connection_options):
        self.connection_options = connection_options
        self.errors, self.acknowledged = [], [{} for _writer in range(self.writers)]
        self.began = self.ended = None
        # The monotonic time before which measure_outage() ignores a gap.
        self.measured_from = 0
        self._ids = itertools.count(time.time_ns())
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._write, args=[n], daemon=True) for n in range(self.writers)]

    def __enter__(self):
        self.began = time.monotonic()
        for thread in self._threads:
            thread.start()
        try:
            self.wait_steady()
        except TimeoutError:
            self._stop.set()
            raise
        return self

    def __exit__(self, error_type, *_error):
        try:
            if not error_type:
                self.wait_steady()
        finally:
            self.ended = time.monotonic()
            self._stop.set()
            for thread in self._threads:
                thread.join(30)

    def _connect(self, _writer):
        return psycopg.connect(**self.connection_options)

    def _write(self, writer):
        # Writers have separate accounts, so they never wait for each other's locks.
        accounts, pair, connection = range(writer, ACCOUNTS, self.writers), None, None
        while not self._stop.wait(PAUSE_SECONDS if self.has_pauses or not connection else 0):
            # A failed pair is retried. Otherwise transfers within a healthy group would hide another group's outage.
            pair, transfer_id = pair or random.sample(accounts, 2), next(self._ids)
            try:
                connection = connection or self._connect(writer)
                with connection.transaction():
                    connection.execute("UPDATE accounts SET balance = balance - 1 WHERE account_id = %s", pair[:1])
                    connection.execute("UPDATE accounts SET balance = balance + 1 WHERE account_id = %s", pair[1:])
                    connection.execute("INSERT INTO transfers VALUES (%s, %s)", (pair[0], transfer_id))
                self.acknowledged[writer][transfer_id], pair = time.monotonic(), None
            except psycopg.Error as error:
                self.errors.append((round(time.monotonic() - self.began, 2), " ".join(str(error).split())))
                if connection:
                    connection.close()
                connection = None
        if connection:
            connection.close()

    def wait_steady(self, transfers=10):
        """Wait until each writer has made this many more transfers. Raise TimeoutError if one does not."""
        goals = [len(each) + transfers for each in self.acknowledged]
        try:
            wait_for(lambda: all(len(self.acknowledged[n]) >= goal for n, goal in enumerate(goals)), RECOVERY_SECONDS)
        except AssertionError:
            raise TimeoutError(f"transfers have stopped; errors: {self.errors[-3:]}") from None

    def find_lost_transfers(self):
        """Return the IDs of the acknowledged transfers that do not exist."""
        with psycopg.connect(**self.connection_options) as connection:
            found = {transfer_id for (transfer_id,) in connection.execute("SELECT transfer_id FROM transfers")}
        return sorted({transfer_id for each in self.acknowledged for transfer_id in each} - found)

    def has_constant_total(self):
        """Whether the total is correct. Call it after the block: Citus has no snapshot across nodes."""
        return read_totals(self.connection_options) == (ACCOUNTS, TOTAL)

    def measure_outage(self):
        """Return the longest time, in seconds, in which one of the writers had no acknowledged transfer."""
        start = max(self.began, self.measured_from)
        times = ([moment for moment in each.values() if moment >= start] for each in self.acknowledged)
        return max(find_longest_gap(each, start, self.ended)[0] for each in times)

    def assert_nothing_lost(self):
        assert self.find_lost_transfers() == [], self.errors[-3:]
        assert self.has_constant_total(), read_totals(self.connection_options)


class HeavyTransfers(Transfers):
    """Transfers without pauses, next to a COPY that never commits and starts again after an error.

    The COPY writes WAL on the workers if `is_distributed`, and otherwise on the coordinator. With `timeout_seconds`,
    a client closes a connection that makes no progress, which is its only way to leave a hung coordinator.
    """

    writers, has_pauses = 8, False
    # About 5 MB per second, which bounds the disk space that a slow failover needs.
    BULK_ROWS, BULK_PAUSE_SECONDS = f"{'x' * 1000}\n" * 500, 0.1

    def __init__(self, connection_options, is_distributed, timeout_seconds=None):
        super().__init__(connection_options)
        self.is_distributed, self.timeout_seconds = is_distributed, timeout_seconds
        self._connections = {}
        self._threads.append(threading.Thread(target=self._copy, daemon=True))
        if timeout_seconds:
            self._threads.append(threading.Thread(target=self._close_stalled_connections, daemon=True))

    def __enter__(self):
        with psycopg.connect(**self.connection_options) as connection:
            connection.execute("DROP TABLE IF EXISTS bulk")
            connection.execute("CREATE TABLE bulk (id bigserial, filler text)")
            if self.is_distributed:
                connection.execute("SELECT create_distributed_table('bulk', 'id', shard_count => 4)")
        return super().__enter__()

    def drop_bulk_table(self):
        with psycopg.connect(**self.connection_options) as connection:
            connection.execute("DROP TABLE bulk")

    def _connect(self, writer):
        connection = super()._connect(writer)
        self._connections[writer] = (connection, time.monotonic())
        return connection

    def _copy(self):
        while not self._stop.wait(PAUSE_SECONDS):
            with (
                contextlib.suppress(psycopg.Error),
                contextlib.closing(psycopg.connect(**self.connection_options)) as connection,
            ):
                connection.execute("BEGIN")
                with connection.cursor().copy("COPY bulk (filler) FROM STDIN") as copy:
                    while not self._stop.wait(self.BULK_PAUSE_SECONDS):
                        copy.write(self.BULK_ROWS)

    def _close_stalled_connections(self):
        while not self._stop.wait(0.5):
            for writer, (connection, opened) in list(self._connections.items()):
                if time.monotonic() - max([opened, *self.acknowledged[writer].copy().values()]) > self.timeout_seconds:
                    with (
                        contextlib.suppress(psycopg.Error, OSError),
                        socket.socket(fileno=os.dup(connection.fileno())) as duplicate,
                    ):
                        duplicate.shutdown(socket.SHUT_RDWR)


def main(inventory):
    with nodes.get_coordinator(nodes.read_nodes(inventory)).connect() as connection:
        for statement in SCHEMA:
            connection.execute(statement)


if __name__ == "__main__":
    main(*sys.argv[1:])
