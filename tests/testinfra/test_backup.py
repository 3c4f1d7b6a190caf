"""The backup timers of each Redis instance match the inventory, and its repository is accessible."""

import json

import pytest
import timers

STATE = "/var/lib/cistern/redis-backup"


@pytest.fixture
def backed_up(instance):
    if not instance.vars.get("redis_backup"):
        pytest.skip("no backup is declared")
    return instance


def unit_of(instance):
    return f"cistern-redis-backup-{name_of(instance)}"


def name_of(instance):
    named = instance.vars["redis_instance"]
    return f"redis-{named}" if named else "redis"


def test_backup_and_verification_timers_match_the_schedule(backed_up):
    declared = backed_up.vars["redis_backup"]
    for verb, calendar in (("take", declared.get("schedule", "hourly")), ("verify", declared.get("verify", "weekly"))):
        timers.assert_runs(backed_up.host, f"{unit_of(backed_up)}@{verb}.timer", calendar)


def test_repository_is_initialized_and_accessible(backed_up):
    host, unit = backed_up.host, unit_of(backed_up)
    assert host.run(f"systemctl is-active {unit}-repository.service").stdout.strip() == "active"
    done = host.run(f"systemctl start {unit}@list.service")
    assert done.rc == 0, host.run(f"journalctl --no-pager --output cat --lines 5 --unit {unit}@list.service").stdout
    assert json.loads(host.check_output(f"cat {STATE}/{name_of(backed_up)}/list.json"))["ok"]


def test_no_backup_files_remain_when_backups_are_disabled(instance):
    if instance.vars.get("redis_backup"):
        pytest.skip("a backup is declared")
    leftovers = instance.host.run(
        f"ls -d /etc/systemd/system/{unit_of(instance)}@* /etc/cistern/redis-backup-{name_of(instance)}.*"
    )
    assert leftovers.stdout == ""
