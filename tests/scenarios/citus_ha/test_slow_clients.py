"""A client that pauses or waits for a lock stays connected, and so do the connections between nodes that serve it."""

import concurrent.futures
import contextlib
import time

import psycopg
import pytest
from citus_groups import COORDINATORS, WORKERS

# Longer than all TCP timeouts on the nodes. The pause is the fault under test.
PAUSE_SECONDS = 60
# 30 MB, which is more than the socket buffers on the way can hold.
ROWS, WIDTH = 30_000, 1000


@pytest.fixture
def tables(primaries):
    coordinator, names = primaries[COORDINATORS], ("dumped", "locked_on_coordinator", "locked_on_worker")
    with coordinator.connect() as connection:
        for name in names:
            connection.execute(f"CREATE UNLOGGED TABLE {name} (id int, body text)")
            connection.execute("SELECT create_distributed_table(%s, 'id', 'hash', 'none', 2)", [name])
        connection.execute(f"INSERT INTO dumped SELECT n, repeat('x', {WIDTH}) FROM generate_series(1, {ROWS}) n")
    yield
    coordinator.execute(f"DROP TABLE {', '.join(names)}")


def dump_slowly(options):
    """Read a table as pg_dump does, with a pause, and count its rows. The controller's pg_dump may be too old."""
    with psycopg.connect(**options) as connection, connection.cursor().copy("COPY dumped TO STDOUT") as copy:
        start = bytes(copy.read())
        time.sleep(PAUSE_SECONDS)
        return (start + b"".join(copy)).count(b"x" * WIDTH)


def copy_rows(options, table):
    with psycopg.connect(**options) as connection, connection.cursor() as cursor:
        with cursor.copy(f"COPY {table} FROM STDIN") as copy:
            for number in range(ROWS):
                copy.write_row((number, "x" * WIDTH))
        return cursor.rowcount


@pytest.mark.usefixtures("tables")
@pytest.mark.real_citus
def test_paused_dump_and_blocked_copy_finish_directly_and_through_pgbouncer(primaries):
    coordinator, worker = primaries[COORDINATORS], primaries[WORKERS]
    shard = worker.value(
        "SELECT shard_name(logicalrelid, shardid) AS v FROM pg_dist_shard JOIN pg_dist_placement USING (shardid) "
        f"WHERE logicalrelid = 'locked_on_worker'::regclass AND groupid = {WORKERS} LIMIT 1"
    )
    with concurrent.futures.ThreadPoolExecutor(6) as pool, contextlib.ExitStack() as locks:
        for node, table in ((coordinator, "locked_on_coordinator"), (worker, shard)):
            holder = locks.enter_context(node.connect(autocommit=False))
            holder.execute("SET citus.enable_manual_changes_to_shards = on")
            holder.execute(f"LOCK TABLE {table} IN SHARE MODE")
        jobs = {}
        for port in (coordinator.vars["citus_port"], coordinator.vars["citus_pgbouncer_port"]):
            options = {**coordinator.place(), "port": port}
            jobs[port, "dumped"] = pool.submit(dump_slowly, options)
            for table in ("locked_on_coordinator", "locked_on_worker"):
                jobs[port, table] = pool.submit(copy_rows, options, table)
        finished_early = concurrent.futures.wait(jobs.values(), PAUSE_SECONDS - 1).done
    assert {name: job.exception() or job.result() for name, job in jobs.items()} == dict.fromkeys(jobs, ROWS)
    assert not finished_early
