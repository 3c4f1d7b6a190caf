"""PostgreSQL's log, and the files that its next start needs."""

from messages import Message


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
