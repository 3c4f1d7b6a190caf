"""DATABASE_URL without the proxy, slow clients through the proxy, and its access to Patroni."""

import shlex
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from citus_groups import COORDINATORS
from client_events import TIMEOUT_SECONDS
from client_programs import build_command
from waiting import wait_for

# Each transfer has 100 MB, which is more than the socket buffers on both sides of the proxy hold (tcp_rmem: 32 MB).
ROWS, ROW = 100_000, "x" * 1000
# Longer than every timeout that detects a dead peer.
PAUSE_SECONDS = 45


def test_all_drivers_except_node_pg_accept_the_multi_host_url(lab):
    accepted = {name for name, is_accepted in lab.try_multi_host_url().items() if is_accepted}
    assert accepted == {"django", "sqlalchemy", "sqlalchemy-asyncpg", "asyncpg", "pg-dump"}


def run_script(host, script):
    return host.run(shlex.join(build_command(shlex.join(["bash", "-o", "pipefail", "-c", script]))))


def dump_with_paused_reader(host):
    """Return the number of dumped rows. The reader starts when the table `resumed` has a row."""
    wait = """until psql "$DATABASE_URL" -XAtc 'TABLE resumed' < /dev/null | grep -q 1; do sleep 3; done"""
    return int(run_script(host, f'pg_dump --table dumped "$DATABASE_URL" | {{ {wait}; grep -c {ROW}; }}'))


def copy_rows(host):
    """Copy rows whose keys start with the host's name, and return psql's output."""
    return run_script(
        host, f"""seq -f '{host.name}-%.0f,{ROW}' {ROWS} | psql "$DATABASE_URL" -Xc 'COPY copied FROM STDIN CSV'"""
    )


def test_paused_dump_and_copy_that_waits_for_a_lock_are_not_disconnected(lab):
    lab.stop_clients()
    primary = lab.restore_health()
    with ThreadPoolExecutor() as pool, primary.connect() as connection, primary.connect() as blocker:
        connection.execute("DROP TABLE IF EXISTS dumped, copied, resumed")
        connection.execute("CREATE TABLE resumed (flag int); CREATE TABLE copied (key text PRIMARY KEY, body text)")
        connection.execute(f"CREATE TABLE dumped AS SELECT '{ROW}' AS body FROM generate_series(1, {ROWS})")

        def list_waits():
            query = "SELECT wait_event FROM pg_stat_activity WHERE query LIKE 'COPY %' AND state = 'active'"
            return sorted(row["wait_event"] or "" for row in primary.rows(query))  # the owner cannot see these sessions

        # A table lock would stop COPY before the client sends data. An uncommitted duplicate stops it in mid-stream.
        with blocker.transaction(force_rollback=True):
            for host in lab.hosts:
                blocker.execute("INSERT INTO copied VALUES (%s)", [f"{host.name}-1"])
            dumps = [pool.submit(dump_with_paused_reader, host) for host in lab.hosts]
            copies = [pool.submit(copy_rows, host) for host in lab.hosts]
            blocked = ["ClientWrite", "ClientWrite", "transactionid", "transactionid"]
            try:
                wait_for(lambda: list_waits() == blocked, TIMEOUT_SECONDS)
                time.sleep(PAUSE_SECONDS)
                waits = list_waits()
            finally:
                connection.execute("INSERT INTO resumed VALUES (1)")
        assert [each.result() for each in dumps] == [ROWS, ROWS]
        assert [each.result() for each in copies] == [f"COPY {ROWS}"] * 2
        assert waits == blocked


@pytest.mark.parametrize("path", ["mpp", "citus", "switchover", "restart", "reload", "failsafe"])
def test_application_host_can_read_the_health_of_patroni_but_change_nothing(lab, path):
    script = (
        "import http.client, ssl, sys; c = http.client.HTTPSConnection(sys.argv[1], 8008, "
        "context=ssl._create_unverified_context()); c.request(*sys.argv[2:]); print(c.getresponse().status)"
    )
    primary, _standby = lab.cluster.find_roles(COORDINATORS)

    def request(*words):
        return lab.hosts[0].run(shlex.join(["python3", "-c", script, primary.address, *words]))

    assert request("GET", "/primary") == "200"
    assert request("POST", f"/{path}", '{"type": "none", "group": 99}') == "403"
