"""The backup timers of each Citus node match the inventory, and WAL archiving works."""

import pytest
import timers

DEFAULTS = {"full": "weekly", "differential": "daily", "restore_point": "hourly", "verify": "weekly"}
TIMERS = {"full": "full", "differential": "differential", "restore_point": "point", "verify": "verify"}


@pytest.fixture
def backed_up(node):
    if not node.vars["citus_backup"]:
        pytest.skip("no backup is declared")
    return node


def get_unit_name(node):
    return f"cistern-citus-backup-{node.vars['citus_cluster']}"


def test_backup_timers_match_the_schedule(backed_up):
    declared = {**DEFAULTS, **backed_up.vars["citus_backup"]}
    for key, operation in TIMERS.items():
        calendar = declared[key] if operation != "point" or backed_up.coordinates else ""
        timers.assert_schedule(backed_up.host, f"{get_unit_name(backed_up)}@{operation}.timer", calendar)


def test_wal_is_archived_to_the_repository(backed_up):
    """The check job switches to a new WAL segment and waits for it to appear in the repository."""
    unit = f"{get_unit_name(backed_up)}@check.service"
    done = backed_up.host.run(f"systemctl start {unit}")
    assert done.rc == 0, backed_up.host.run(f"journalctl --no-pager --output cat --lines 5 --unit {unit}").stdout
    assert backed_up.value("SELECT current_setting('archive_mode') AS v") == "on"


def test_no_backup_files_remain_when_backups_are_disabled(node):
    if node.vars["citus_backup"]:
        pytest.skip("a backup is declared")
    leftovers = node.host.run(f"ls -d /etc/systemd/system/{get_unit_name(node)}@* /etc/pgbackrest/cistern-*")
    assert leftovers.stdout == "" and node.value("SELECT current_setting('archive_mode') AS v") == "off"
