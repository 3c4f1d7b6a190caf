"""cistern.core.verify fails on drift, accepts equivalent values, and leaks no password."""

import pytest
from leaks import count_occurrences, has_secret

# {name: (the command that causes the drift, the command that undoes it, a check that fails, a value in its message)}
DRIFT = {
    "setting": ("CONFIG SET hz 33", "CONFIG SET hz 10", "test_configuration_matches_the_inventory", "hz"),
    "user": (
        "ACL SETUSER intruder on +@all",
        "ACL DELUSER intruder",
        "test_server_has_no_undeclared_users",
        "intruder",
    ),
    "file": (
        "sed -i 's/^timeout 300/timeout 301/' /etc/redis/redis.conf",
        "sed -i 's/^timeout 301/timeout 300/' /etc/redis/redis.conf",
        "test_configuration_matches_the_inventory",
        "redis.conf",
    ),
    "stopped": (
        "systemctl stop redis-server",
        "systemctl start redis-server",
        "test_ping_with_authentication",
        "redis",
    ),
}


@pytest.fixture
def instance(all_instances):
    [found] = all_instances.values()
    return found


@pytest.mark.parametrize("name", DRIFT)
def test_fails_on_drift_and_does_not_repair_it(name, instance, playbook):
    change, undo, check, value = DRIFT[name]
    execute = (
        (lambda command: instance.redis().execute_command(*command.split())) if change[0].isupper() else instance.run
    )
    execute(change)
    try:
        runs = [playbook.run(name="verify", fails=True) for _ in range(2)]
    finally:
        execute(undo)
    assert all(check in run.output and value in run.output and run.changed == 0 for run in runs), runs[-1].output


def test_changed_password_fails_without_leaking_either_password(instance, playbook, tmp_path):
    declared, changed = instance.vars["redis_password"], "changed by hand on the server"
    client = instance.redis(single_connection_client=True)
    client.config_set("requirepass", changed)
    try:
        options = {"verify_junit_dir": str(tmp_path), "verify_pytest_args": "-vv --showlocals --full-trace"}
        output = playbook.run(options, ["-vvv"], name="verify", fails=True).output
    finally:
        client.config_set("requirepass", declared)
    report = (tmp_path / f"{instance}.xml").read_text()
    assert "WRONGPASS" in report
    for password in (declared, changed):
        assert not has_secret(output + report, password)
        assert count_occurrences(instance, password, "journalctl --all --no-pager") == 0


def test_accepts_values_that_the_server_normalizes(playbook):
    settings = {"redis_config": {"notify-keyspace-events": "Ex", "maxmemory": "100MB", "save": ["3600 1", "300 100"]}}
    playbook.run(settings)
    try:
        playbook.run(settings, name="verify")
    finally:
        playbook.run()
