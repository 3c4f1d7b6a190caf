"""A Citus workload that moves money between accounts in different shards, so the total must stay constant.

Usage: tests/support/citus_transfers.py INVENTORY    creates the tables on a cluster without standbys

Each transfer also inserts a numbered row, which shows whether an acknowledged commit was lost.
"""

import itertools
import random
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

    def __init__(self, connection_options):
        self.connection_options = connection_options
        self.errors, self.acknowledged = [], [{} for _writer in range(WRITERS)]
        self.began = self.ended = None
        self._ids = itertools.count(time.time_ns())
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._write, args=[each], daemon=True) for each in range(WRITERS)]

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

    def _write(self, writer):
        # Writers have separate accounts, so they never wait for each other's locks.
        accounts, pair, connection = range(writer, ACCOUNTS, WRITERS), None, None
        while not self._stop.wait(PAUSE_SECONDS):
            # A failed pair is retried. Otherwise transfers within a healthy group would hide another group's outage.
            pair, transfer_id = pair or random.sample(accounts, 2), next(self._ids)
            try:
                connection = connection or psycopg.connect(**self.connection_options)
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
        return max(find_longest_gap(each.values(), self.began, self.ended)[0] for each in self.acknowledged)

    def assert_nothing_lost(self):
        assert self.find_lost_transfers() == [], self.errors[-3:]
        assert self.has_constant_total(), read_totals(self.connection_options)


def main(inventory):
    with nodes.get_coordinator(nodes.read_nodes(inventory)).connect() as connection:
        for statement in SCHEMA:
            connection.execute(statement)


if __name__ == "__main__":
    main(*sys.argv[1:])
