"""Point-in-time recovery of a Citus cluster. Each restore is slow, so most tests check several properties."""

import contextlib
import itertools
import json
import re
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import chat_tables
import citus_load
import faults
import nodes
import psycopg
import pytest
import states
from messages import Message

pytestmark = pytest.mark.usefixtures("restore_after_failure")

SCRATCH_INVENTORY = "molecule/citus/scratch.yml"
ROTATED_ROLE, ROTATED_PASSWORD = "chat_app_b", "another password of the application"
ROTATED = {"citus_password": ROTATED_PASSWORD}
# The priority puts the counter before the firewall, which drops these packets.
PACKET_COUNTER = """
table inet seen {{
  chain in {{ type filter hook input priority -100; ip saddr {{ {addresses} }} tcp dport {port} counter accept; }}
}}
"""
REFERENCE_ROW_COPIES = """SELECT result FROM run_command_on_placements('countries',
    'SELECT coalesce(max(name), '''') FROM %s WHERE code = ''XX''')"""


def restore(playbook, target="latest", variables=None, **options):
    request = {"cistern_target": "chat", "citus_restore_to": target, **(variables or {})}
    return playbook.run(request, name="citus_restore", **options)


@contextlib.contextmanager
def password_rotated(playbook, cluster):
    """Rotate the application's password for the duration of the block."""
    # sudo logs the reset, and a later test searches the logs for the password.
    query = "SELECT rolpassword FROM pg_authid WHERE rolname = '{}'"
    hashes = {role: cluster["coordinator"].value(query.format(role)) for role in ("chat_app", "cistern-data")}
    playbook.run({"cistern_target": "chat", "citus_rotate_grace_seconds": 1, **ROTATED}, name="citus_rotate")
    try:
        yield
    finally:
        for node in cluster.values():
            for role, hashed in hashes.items():
                node.execute(f"""ALTER ROLE "{role}" PASSWORD '{hashed}'; DROP ROLE "{role}_b\"""", "postgres")


def assert_only_rotated_login_works(cluster):
    for node in cluster.values():
        with node.connect(user=ROTATED_ROLE, password=ROTATED_PASSWORD) as connection:
            assert connection.execute("SELECT current_user").fetchone() == ("chat_app",)
        for password in (node.vars["citus_password"], ROTATED_PASSWORD):
            with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
                node.connect(password=password)


@contextlib.contextmanager
def distributed_transactions(worker):
    """Update a reference table through a worker in four sessions. Each update is a two-phase commit."""
    stop = threading.Event()

    def update(session):
        with worker.connect(connect_timeout=60) as connection:
            for count in itertools.count():
                connection.execute("UPDATE countries SET name = %s WHERE code = 'XX'", [f"{session} {count}"])
                if count > 50 and stop.is_set():
                    break
                time.sleep(0.02)

    worker.execute("INSERT INTO countries VALUES ('XX', '') ON CONFLICT DO NOTHING")
    with ThreadPoolExecutor(4) as pool:
        sessions = pool.map(update, range(4))
        try:
            yield
        finally:
            stop.set()
        list(sessions)


@pytest.mark.real_citus
def test_restore_stops_at_the_restore_point_and_can_be_undone(
    base_backups, playbook, cluster, coordinator, worker, backups
):
    point = f"noon-{time.time():.0f}"
    with citus_load.Load(coordinator.place()) as load, distributed_transactions(worker):
        earlier = set(load.acknowledged)
        playbook.run({"cistern_target": "chat", "citus_backup_restore_point": point}, name="citus_backup")
        created_at = time.monotonic()
        load.wait_steady()
    later = {number for number, at in load.acknowledged.items() if at > created_at}
    coordinator.execute("DELETE FROM messages WHERE conversation_id < 32")
    damaged = chat_tables.checksum_messages(coordinator)

    planned = restore(playbook, point, options=["--check"])
    assert chat_tables.checksum_messages(coordinator) == damaged

    with password_rotated(playbook, cluster):
        run = restore(playbook, point, ROTATED)
        # The converge at the end of the playbook added no steps, so the login worked as soon as clients were allowed.
        for name in cluster:
            assert run.steps(name) == planned.steps(name) != []
        assert_only_rotated_login_works(cluster)
        journals = [json.loads(node.run(f"cat {backups[name].state}/journal.json")) for name, node in cluster.items()]
        assert {(each["id"], each["has_run_ended"]) for each in journals} == {(journals[0]["id"], True)}
        restored = set(coordinator.value("SELECT array_agg(message_id) FROM messages"))
        assert earlier <= restored and later and not later & restored
        first, second = coordinator.rows(REFERENCE_ROW_COPIES)
        assert first == second != {"result": ""}

    planned = restore(playbook, "previous", options=["--check"])
    assert all(re.search(rf"about \d+ on {name}", planned.output) for name in cluster), planned.output
    with citus_load.Load(coordinator.place(), writers=1, rate=10) as clients:
        assert Message("BACKUP_CREATE_RESTORE_POINT") in restore(playbook, "previous").messages
        clients.wait_steady(writes=5)
    coordinator.execute(f"DELETE FROM messages WHERE message_id >= {clients.first}")
    assert chat_tables.checksum_messages(coordinator) == damaged


def test_rerun_completes_a_restore_killed_in_any_phase(backed_up, playbook, cluster, coordinator, backups):
    coordinator.execute("DELETE FROM messages WHERE conversation_id >= 48")
    assert chat_tables.checksum_messages(coordinator) != backed_up
    request = {"cistern_target": "chat", "citus_restore_to": "latest", **ROTATED}
    with password_rotated(playbook, cluster):
        for state in ("fetching", "closed", "replaced"):
            with backups[coordinator.name].watching_for(state) as is_reached:
                playbook.kill_when(is_reached, request, name="citus_restore")
            faults.kill_modules(cluster.values())
            if state == "closed":
                assert Message("CITUS_RESTORE_IN_PROGRESS", coordinator.name) in playbook.run(fails=True).messages
        restore(playbook, variables=ROTATED)
        assert_only_rotated_login_works(cluster)
    assert chat_tables.checksum_messages(coordinator) == backed_up


def run_nft(node, *arguments, rules=""):
    return subprocess.check_output([*faults.build_netns_prefix(node), "nft", *arguments], input=rules, text=True)


def test_cluster_restored_in_another_environment_never_contacts_the_source(backed_up, playbook, cluster, coordinator):
    scratch, scratch_playbook = nodes.read_nodes(SCRATCH_INVENTORY), type(playbook)(SCRATCH_INVENTORY)
    scratch_playbook.run(name="citus")
    copy, addresses = nodes.get_coordinator(scratch), ", ".join(node.address for node in scratch.values())
    with contextlib.ExitStack() as cleanup:
        for node in cluster.values():
            run_nft(node, "-f", "-", rules=PACKET_COUNTER.format(addresses=addresses, port=node.vars["citus_port"]))
            cleanup.callback(run_nft, node, "delete", "table", "inet", "seen")
        run = restore(scratch_playbook, variables={"citus_restore_backup": coordinator.vars["citus_backup"]})
        # The restore sets this environment's password before it allows clients, not in the converge that follows.
        assert Message("CITUS_PASSWORD_SET") not in run.messages
        healthy_pairs = copy.value("SELECT count(*) AS n FROM citus_check_cluster_node_health() WHERE result")
        assert healthy_pairs == len(scratch) ** 2
        for node in cluster.values():
            assert "counter packets 0 bytes 0" in run_nft(node, "list", "table", "inet", "seen")
    assert chat_tables.checksum_messages(copy) == backed_up
    assert scratch_playbook.run(name="citus").changed == 0


def test_backup_with_another_locale_is_not_restored(backed_up, playbook, cluster):
    start_times = states.start_times(cluster.values())
    run = restore(playbook, variables={"citus_locale": "de_DE.UTF-8"}, fails=True)
    assert Message("RESTORE_LOCALE_MISMATCH", "en_US.UTF-8", "de_DE.UTF-8") in run.messages
    assert states.start_times(cluster.values()) == start_times


def test_missing_wal_aborts_the_restore_before_any_downtime_begins(
    backed_up, playbook, cluster, coordinator, worker, backups
):
    point = backups[coordinator.name].run("point")["name"]
    archive = f"{worker.vars['citus_backup']['repository']['path']}/archive/{worker.name}"
    segments = [path for path in worker.run(f"find {archive} -type f").split() if re.search(r"/[0-9A-F]{24}-", path)]
    worker.run(f"rm {max(segments)}")
    start_times = states.start_times(cluster.values())
    run = restore(playbook, point, fails=True)
    # Only a new backup makes later restore points usable.
    backups[worker.name].run("differential")
    backups[coordinator.name].run("point")
    assert "[RESTORE_WAL_INCOMPLETE]" in run.output
    assert states.start_times(cluster.values()) == start_times
    assert all(node.run(f"ls -d {node.vars['citus_data_dir']}.restore* || true") == "" for node in cluster.values())
