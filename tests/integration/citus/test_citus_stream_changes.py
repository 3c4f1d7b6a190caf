"""The commands of docs/citus/stream-changes.md, across a shard move, a new worker and a failover."""

import io
import time

import chat_tables
import citus_load
import pytest
from local_citus import APPLICATION
from local_patroni import LocalPatroni, eventually
from page_commands import NEW_PASSWORD, PASSWORD, Terminal, apply_variables, read_blocks

pytestmark = pytest.mark.real_citus

PAGE = "stream-changes.md"
PUBLISH, LIST_PRIMARIES, CREATE_SLOTS, READ_SLOTS, DROP_SLOTS = read_blocks(PAGE, "sh")
CREATE_USER, DROP_USER = read_blocks(PAGE, "sql")
[VARIABLES] = read_blocks(PAGE, "yaml")


def parse_inserts(data: bytes) -> list[tuple[str, str]]:
    """Return the table and the first column of each insert in pg_recvlogical's output.

    The layout is that of "Logical Replication Message Formats" in PostgreSQL's manual, with a newline after each.
    """
    stream = io.BytesIO(data)
    tables = {}
    inserts = []

    def read_number(size):
        return int.from_bytes(stream.read(size), "big")

    def read_string():
        return b"".join(iter(lambda: stream.read(1) or b"\0", b"\0")).decode()

    while kind := stream.read(1):
        if kind == b"R":
            oid = read_number(4)
            read_string()
            tables[oid] = read_string()
            stream.read(1)
            for _column in range(read_number(2)):
                stream.read(1)
                read_string()
                stream.read(8)
        elif kind == b"I":
            table = tables[read_number(4)]
            stream.read(1)
            values = [stream.read(read_number(4)) for _column in range(read_number(2)) if stream.read(1) == b"t"]
            inserts.append((table, values[0].decode()))
        else:
            stream.read({b"B": 20, b"C": 25}[kind])
        assert stream.read(1) == b"\n"
    return inserts


def read_changes(terminal) -> dict[int, list[tuple[str, str]]]:
    """Consume the slots, and return {group: inserts}."""
    terminal.run(READ_SLOTS)
    found = {}
    for path in terminal.directory.glob("changes-*.bin"):
        if inserts := parse_inserts(path.read_bytes()):
            found[int(path.stem.removeprefix("changes-"))] = inserts
        path.unlink()
    return found


def start_stream(nodes, directory):
    terminal = Terminal(nodes[0], directory, PGPASSWORD=PASSWORD)
    for node in nodes:
        apply_variables(node, VARIABLES)
    terminal.run_as_superuser(CREATE_USER, NEW_PASSWORD)
    terminal.run(PUBLISH + LIST_PRIMARIES + CREATE_SLOTS)
    return terminal


def test_each_row_arrives_once_while_shards_move_to_a_new_worker(cluster, tmp_path):
    terminal = start_stream(cluster.nodes, tmp_path)
    cluster.coordinator.repair_access()
    cluster.sql("INSERT INTO countries VALUES ('de', 'Germany')", user=APPLICATION)
    assert read_changes(terminal) == {0: [("countries", "de")]}
    with citus_load.Load(cluster.coordinator.application_options()) as load:
        worker = cluster.start_worker()
        apply_variables(worker, VARIABLES)
        cluster.run("citus_node")
        terminal.run(LIST_PRIMARIES + CREATE_SLOTS)
        cluster.run("citus_rebalance", strategy="by_shard_count")
        load.wait_steady(100)
    # The consumer is behind: it reads a shard's changes after the old copy has been dropped.
    cluster.sql("CALL citus_cleanup_orphaned_resources()")
    changes = read_changes(terminal)
    assert load.errors == []
    assert changes.keys() == {1, 2, 3}
    streamed = sorted(insert for inserts in changes.values() for insert in inserts)
    assert streamed == sorted(("messages", str(number)) for number in load.acknowledged)
    terminal.run(DROP_SLOTS)
    terminal.run_as_superuser(DROP_USER)
    for node in cluster.nodes:
        assert node.sql("SELECT 1 FROM pg_replication_slots WHERE slot_name = 'chat_stream'") == []


def test_shard_move_repeats_rows_if_the_owner_overrides_the_setting(cluster, tmp_path):
    terminal = start_stream(cluster.nodes, tmp_path)
    cluster.sql("ALTER DATABASE chat SET citus.enable_change_data_capture = off", user=APPLICATION)
    cluster.run("citus_node", absent=cluster.workers[1])
    assert {table for table, _key in read_changes(terminal)[1]} == {"messages"}


@pytest.mark.patroni
def test_failover_loses_the_slot_and_the_changes_until_it_is_created_again(template, tmp_path):
    with LocalPatroni(template) as group:
        group.start()
        coordinator = group.coordinator

        def insert(number):
            statement = "INSERT INTO messages VALUES (%s, 1, 1, 'text') ON CONFLICT DO NOTHING RETURNING true"
            return coordinator.sql(statement, [number], user=APPLICATION)

        coordinator.sql(chat_tables.SCHEMA.read_text(encoding="utf-8"), user=APPLICATION)
        coordinator.sql(
            "SELECT create_distributed_table('conversations', 'conversation_id', shard_count => 2);"
            "SELECT create_distributed_table('messages', 'conversation_id', colocate_with => 'conversations');"
            "INSERT INTO conversations DEFAULT VALUES",
            user=APPLICATION,
        )
        terminal = start_stream(group.members, tmp_path)
        # Patroni drops unknown slots in each loop, unless ignore_slots matches them.
        time.sleep(3)
        insert(1)
        assert read_changes(terminal) == {1: [("messages", "1")]}
        insert(2)
        group.primary.stop()
        group.wait_until_registered(group.standby)
        eventually(lambda: insert(3))
        terminal.run(LIST_PRIMARIES)
        assert 'replication slot "chat_stream" does not exist' in terminal.attempt(READ_SLOTS).stderr
        terminal.run(CREATE_SLOTS)
        insert(4)
        assert read_changes(terminal) == {1: [("messages", "4")]}
        assert coordinator.value("SELECT count(*) FROM messages", user=APPLICATION) == 4
