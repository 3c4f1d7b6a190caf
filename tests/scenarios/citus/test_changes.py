"""Live configuration changes, backup and restore."""

import chat_tables
import states
from messages import Message
from states import RELOAD


def test_postgresql_settings_change_without_restart_and_manual_file_edits_are_reverted(playbook, cluster, coordinator):
    """The same run distributes the application's new tables. The next test reverts the setting."""
    nodes, worker = cluster.values(), cluster["worker1"]
    before = states.start_times(nodes)
    chat_tables.create_tables(coordinator)
    coordinator.execute("ALTER SYSTEM SET random_page_cost = 2")
    worker.run(f"cd {worker.directory}; echo 'host all all 0.0.0.0/0 trust' >> pg_hba.conf; echo manual > start.conf")
    for node in nodes:
        node.execute("SELECT pg_reload_conf()")
    try:
        run = states.check_and_run(playbook, {"citus_config": {"work_mem": "5001kB"}})
    finally:
        coordinator.execute("ALTER SYSTEM RESET random_page_cost")
        coordinator.execute("SELECT pg_reload_conf()")

    files = ("start.conf", "pg_hba.conf", "conf.d/50-cistern.conf")
    writes = [Message("FILE_WRITE", f"{worker.directory}/{name}") for name in files]
    # start.conf has lost its header, so it counts as the operator's file.
    assert run.steps(worker.name) == [Message("FILE_COPY", f"{worker.directory}/start.conf"), *writes, RELOAD]
    assert [step for step in run.steps(coordinator.name) if "[CITUS_TABLE_" not in step] == [writes[-1], RELOAD]
    assert states.setting_values(nodes, "work_mem") == {"5001kB"} and states.start_times(nodes) == before
    assert Message("CITUS_SETTING_OVERRIDDEN", 2, "ALTER SYSTEM RESET random_page_cost") in run.messages
    assert worker.rows("SELECT line_number FROM pg_hba_file_rules WHERE auth_method = 'trust'") == []
    assert chat_tables.list_distributed_tables(coordinator) == set(coordinator.vars["citus_tables"])


def test_citus_restore_returns_backed_up_rows_and_reapplies_the_inventory(playbook, cluster, coordinator, tables):
    insert = "INSERT INTO messages (conversation_id, sender_id, body) SELECT n, n, 'a' FROM generate_series(1, 64) n"
    coordinator.execute(insert)
    backed_up = chat_tables.checksum_messages(coordinator)
    playbook.run({"cistern_target": "chat"}, name="citus_backup")
    coordinator.execute("DELETE FROM messages")
    coordinator.execute(insert)
    assert chat_tables.checksum_messages(coordinator) != backed_up

    playbook.run({"cistern_target": "chat", "citus_restore_to": "latest"}, name="citus_restore")
    assert chat_tables.checksum_messages(coordinator) == backed_up
    assert states.is_fully_connected(coordinator, len(cluster))
    assert "5001kB" not in states.setting_values(cluster.values(), "work_mem")


def test_postgresql_reloads_a_config_file_written_by_an_interrupted_run(playbook, cluster):
    worker = cluster["worker1"]
    loaded = worker.value("SELECT pg_conf_load_time() AS v")
    worker.run(f"touch {worker.directory}/pg_hba.conf")
    run = playbook.run()
    assert (run.steps("worker1"), run.steps("coordinator"), run.changed) == ([RELOAD], [], 1)
    assert worker.value("SELECT pg_conf_load_time() AS v") > loaded
