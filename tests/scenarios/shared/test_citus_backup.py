"""The backup timers of each Citus node match the inventory, and WAL archiving works."""

import pytest
import timers

DEFAULTS = {"full": "weekly", "differential": "daily", "restore_point": "*:0/5", "verify": "weekly"}
TIMERS = {"full": "full", "differential": "differential", "restore_point": "point", "verify": "verify"}


def get_unit_name(node):
    return f"cistern-citus-backup-{node.vars['citus_instance']}"


@pytest.mark.only_if(lambda node: node.vars["citus_backup"])
def test_backup_timers_match_the_schedule(node):
    declared = {**DEFAULTS, **node.vars["citus_backup"]}
    for key, operation in TIMERS.items():
        calendar = declared[key] if operation != "point" or node.coordinates else ""
        timers.assert_schedule(node.host, f"{get_unit_name(node)}@{operation}.timer", calendar)


@pytest.mark.only_if(lambda node: node.vars["citus_backup"])
def test_wal_is_archived_to_the_repository(node):
    """The check job switches to a new WAL segment and waits for it to appear in the repository."""
    unit = f"{get_unit_name(node)}@check.service"
    done = node.host.run(f"systemctl start {unit}")
    assert done.rc == 0, node.host.run(f"journalctl --no-pager --output cat --lines 5 --unit {unit}").stdout
    assert node.value("SELECT current_setting('archive_mode') AS v") == "on"


@pytest.mark.only_if(lambda node: not node.vars["citus_backup"])
def test_no_backup_files_remain_when_backups_are_disabled(node):
    leftovers = node.host.run(f"ls -d /etc/systemd/system/{get_unit_name(node)}@* /etc/pgbackrest/cistern-*")
    assert leftovers.stdout == "" and node.value("SELECT current_setting('archive_mode') AS v") == "off"
