"""Runs that repair manual edits and finish an interrupted run."""

import states
from messages import Message
from states import RELOAD


def test_manual_edits_are_reverted_and_pending_files_are_reloaded_without_restart(
    playbook, cluster, coordinator, worker
):
    nodes = cluster.values()
    before = states.start_times(nodes)
    coordinator.execute("ALTER SYSTEM SET random_page_cost = 2")
    worker.run(f"cd {worker.directory}; echo 'host all all 0.0.0.0/0 trust' >> pg_hba.conf; echo manual > start.conf")
    for node in nodes:
        node.execute("SELECT pg_reload_conf()")
    loaded = coordinator.value("SELECT pg_conf_load_time() AS v")
    # An interrupted run leaves a file that is newer than the last reload.
    coordinator.run(f"touch {coordinator.directory}/pg_hba.conf")
    try:
        run = states.check_and_run(playbook)
        assert coordinator.value("SELECT pg_conf_load_time() AS v") > loaded
    finally:
        coordinator.execute("ALTER SYSTEM RESET random_page_cost")
        coordinator.execute("SELECT pg_reload_conf()")

    writes = [Message("FILE_WRITE", f"{worker.directory}/{name}") for name in ("start.conf", "pg_hba.conf")]
    # start.conf has lost its header, so it counts as the operator's file.
    assert run.steps(worker.name) == [Message("FILE_COPY", f"{worker.directory}/start.conf"), *writes, RELOAD]
    assert run.steps(coordinator.name) == [RELOAD]
    assert states.start_times(nodes) == before
    assert Message("CITUS_SETTING_OVERRIDDEN", 2, "ALTER SYSTEM RESET random_page_cost") in run.messages
    assert worker.rows("SELECT line_number FROM pg_hba_file_rules WHERE auth_method = 'trust'") == []


def test_run_repairs_the_log_and_keeps_a_copy_of_a_foreign_pg_hba_conf(playbook, workers):
    node = workers[0]
    log, hba = node.run("ls /var/log/postgresql/*-citus.log"), f"{node.directory}/pg_hba.conf"
    node.run("systemctl is-active logrotate.timer")
    node.run(f"chown root:root {log} && chmod 0644 {log} && sed -i '/Written by Cistern/d' {hba}")
    foreign = node.run(f"cat {hba}")
    steps = playbook.run(name="citus").steps(node.name)
    assert Message("FILE_REPAIR_ACCESS", log) in steps and Message("FILE_COPY", hba) in steps
    assert node.run(f"cat {hba}.before-cistern && rm {hba}.before-cistern") == foreign
    node.run(f"systemctl restart {node.unit}")


def test_run_removes_undeclared_privileges_that_the_doctor_reports(playbook, coordinator, worker):
    worker.execute("SET citus.enable_ddl_propagation = off; GRANT pg_read_server_files TO chat_app")
    coordinator.execute("SET citus.enable_ddl_propagation = off; ALTER ROLE chat_app SUPERUSER")
    report = playbook.run(options=["--limit", "citus"], name="doctor").output
    assert all(each in report for each in ("CITUS_ROLE_PRIVILEGED", "SUPERUSER", "pg_read_server_files"))
    states.check_and_run(playbook, {})
    for node in (coordinator, worker):
        assert not node.value("SELECT pg_has_role('chat_app', 'pg_read_server_files', 'MEMBER')")
    states.assert_unchanged(playbook, {})
