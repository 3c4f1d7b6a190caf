"""The backup timers of each Redis instance match the inventory, and its repository is accessible."""

import json

import pytest
import timers

STATE = "/var/lib/cistern/redis-backup"


def get_unit_name(instance):
    return f"cistern-redis-backup-{get_job_name(instance)}"


def get_job_name(instance):
    named = instance.vars["redis_instance"]
    return f"redis-{named}" if named else "redis"


@pytest.mark.only_if(lambda instance: instance.vars.get("redis_backup"))
def test_backup_and_verification_timers_match_the_schedule(instance):
    declared = instance.vars["redis_backup"]
    for operation, calendar in (
        ("take", declared.get("schedule", "hourly")),
        ("verify", declared.get("verify", "weekly")),
    ):
        timers.assert_schedule(instance.host, f"{get_unit_name(instance)}@{operation}.timer", calendar)


@pytest.mark.only_if(lambda instance: instance.vars.get("redis_backup"))
def test_backup_repository_is_initialized_and_accessible(instance):
    host, unit = instance.host, get_unit_name(instance)
    assert host.run(f"systemctl is-active {unit}-repository.service").stdout.strip() == "active"
    done = host.run(f"systemctl start {unit}@list.service")
    assert done.rc == 0, host.run(f"journalctl --no-pager --output cat --lines 5 --unit {unit}@list.service").stdout
    assert json.loads(host.check_output(f"cat {STATE}/{get_job_name(instance)}/list.json"))["ok"]


@pytest.mark.only_if(lambda instance: not instance.vars.get("redis_backup"))
def test_no_backup_files_remain_when_backups_are_disabled(instance):
    leftovers = instance.host.run(
        f"ls -d /etc/systemd/system/{get_unit_name(instance)}@* /etc/cistern/redis-backup-{get_job_name(instance)}.*"
    )
    assert leftovers.stdout == ""
