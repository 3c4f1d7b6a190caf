"""A Citus cluster with backups, and clients that need the locks that a restore point takes."""

import contextlib
import multiprocessing
import time

import psycopg
from local_citus import APPLICATION, LocalCitus, create_node_template
from local_citus_backups import enable_archiving, run_job

# Citus holds a lock on pg_dist_node from a write to a reference table until the end of the transaction.
REFERENCE_WRITE = "INSERT INTO labels VALUES (1)"
# This write reaches both workers, so it needs a two-phase commit.
DISTRIBUTED_WRITE = "INSERT INTO entries VALUES (1), (2), (3), (4), (5), (6)"


@contextlib.contextmanager
def start_cluster():
    """Yield a coordinator with two workers, each with a full backup."""
    with create_node_template() as template, LocalCitus(template) as cluster:
        cluster.start_worker()
        cluster.start_worker()
        for node in cluster.nodes:
            enable_archiving(cluster, node)
        cluster.run("citus_node")
        for statement in (
            "CREATE TABLE entries (id int); SELECT create_distributed_table('entries', 'id', shard_count => 2)",
            "CREATE TABLE labels (id int); SELECT create_reference_table('labels')",
        ):
            cluster.sql(statement, user=APPLICATION)
        for node in cluster.nodes:
            run_job(cluster, node, "stanza")
            run_job(cluster, node, "full")
        yield cluster


@contextlib.contextmanager
def hold_transaction(node, seconds):
    """Keep a transaction that prevents restore points open for up to `seconds`. Yield its process ID."""
    with contextlib.closing(psycopg.connect(**node.application_options())) as connection:
        connection.execute(f"SET idle_in_transaction_session_timeout = '{seconds}s'")
        connection.execute(f"BEGIN; {REFERENCE_WRITE}")
        yield connection.info.backend_pid


def _write(options, statement, pause, ready, stop, longest):
    with psycopg.connect(**options) as connection:
        connection.execute(statement)
        ready.wait()
        while not stop.wait(pause):
            began = time.monotonic()
            connection.execute(statement)
            seconds = time.monotonic() - began
            with longest.get_lock():
                longest.value = max(longest.value, seconds)


@contextlib.contextmanager
def write_continuously(nodes, pause=0.0, **options):
    """Run two clients per entry of `nodes`; no write may fail. Yield the slowest write's seconds as a shared value."""
    context = multiprocessing.get_context("fork")
    ready = context.Barrier(2 * len(nodes) + 1, timeout=60)
    stop = context.Event()
    longest = context.Value("d", 0)
    clients = [
        context.Process(target=_write, args=(node.application_options() | options, write, pause, ready, stop, longest))
        for node in nodes
        for write in (REFERENCE_WRITE, DISTRIBUTED_WRITE)
    ]
    for each in clients:
        each.start()
    try:
        ready.wait()
        yield longest
    finally:
        stop.set()
        for each in clients:
            each.join()
    assert not any(each.exitcode for each in clients), "a write failed"
