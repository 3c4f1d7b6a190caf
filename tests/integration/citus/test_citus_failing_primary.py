"""Real Patroni replaces a worker's failing primary without losing a commit, by itself or on request."""

import contextlib
import errno
import os
import signal
import subprocess
import time

import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.data_directory import find_base_backup
from ansible_collections.cistern.core.plugins.module_utils.citus.server import patroni
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from local_patroni import LocalPatroni, eventually
from local_postgres import OS_USER
from messages import raises

pytestmark = pytest.mark.patroni

ROWS = 100


@pytest.fixture
def group(template):
    with LocalPatroni(template) as found:
        yield found


def commit_rows(primary):
    primary.sql(f"CREATE TABLE ledger AS SELECT generate_series(1, {ROWS}) AS id")


def assert_standby_has_taken_over(group):
    assert group.standby.value("SELECT count(*) FROM ledger") == ROWS
    group.standby.sql("INSERT INTO ledger VALUES (0)")
    group.wait_until_registered(group.standby)
    assert list(group.standby.directory.glob(".repository-outage-*.promotion"))


def crash(member):
    os.kill(member.value("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"), signal.SIGKILL)


def refuse_new_sessions(member):
    """Patroni keeps its own session, and so reports a running leader."""
    (member.data_dir / "pg_hba.conf").write_text("local all all reject\n")
    member.sql("SELECT pg_reload_conf()")

    def is_refused():
        with contextlib.suppress(psycopg2.OperationalError):
            return not member.value("SELECT true")
        return True

    eventually(is_refused)


def kill_primary_during_bulk_load(group):
    """The standby has every commit, but lacks many megabytes of WAL."""
    receiver = group.standby.value("SELECT pid FROM pg_stat_wal_receiver")
    with contextlib.closing(group.primary.connect("chat")) as loader:
        os.kill(receiver, signal.SIGSTOP)
        try:
            loader.cursor().execute("BEGIN; CREATE TABLE public.bulk AS SELECT generate_series(1, 1000000)")
            # Patroni compares the standby with the position that the leader stores in each loop.
            time.sleep(4)
            group.primary.stop()
        finally:
            os.kill(receiver, signal.SIGCONT)


def test_synchronous_standby_takes_over_although_it_lacks_much_uncommitted_work(group):
    group.start()
    commit_rows(group.primary)
    kill_primary_during_bulk_load(group)
    eventually(group.standby.is_primary)
    assert_standby_has_taken_over(group)


def test_switchover_needs_no_confirmation_if_only_a_lag_limit_holds_back_the_synchronous_standby(group):
    group.start()
    commit_rows(group.primary)
    group.primary.patroni.api.send_request("PATCH", "/config", {"maximum_lag_on_failover": 1 << 20})
    kill_primary_during_bulk_load(group)
    eventually(lambda: not group.standby.patroni.read_group().lock_holder)
    assert group.standby.run("failover", primary="w1").changed
    assert_standby_has_taken_over(group)


def test_crash_causes_a_failover_and_a_switchover_leads_back(group):
    group.start()
    commit_rows(group.primary)
    crash(group.primary)
    eventually(group.standby.is_primary)
    assert_standby_has_taken_over(group)
    assert not group.standby.run("failover", primary="w1").changed

    eventually(lambda: group.standby.sql("SELECT txid_current()") and group.primary.patroni.read_group().candidates)
    assert group.primary.run("switchover", primary="w2").changed
    assert group.primary.is_primary() and group.primary.patroni.read_group().candidates == ["w2"]


def test_switchover_needs_no_session_on_the_primary(group):
    group.start()
    commit_rows(group.primary)
    refuse_new_sessions(group.primary)
    assert group.standby.run("failover", check=True, primary="w1").changed
    assert not group.standby.is_primary()
    assert group.standby.run("failover", primary="w1").changed
    assert_standby_has_taken_over(group)


@pytest.mark.root
@pytest.mark.parametrize("is_requested", [True, False], ids=["switchover", "WAL cannot be written"])
def test_primary_with_a_full_disk_is_replaced(group, is_requested):
    volume = group.primary.volume
    if subprocess.run(["mount", "-t", "tmpfs", f"-osize=160m,uid={OS_USER.pw_uid}", "tmpfs", volume]).returncode:
        pytest.skip("cannot mount a tmpfs")
    group.callback(subprocess.run, ["umount", "--lazy", volume])
    group.start()
    commit_rows(group.primary)
    with contextlib.closing(group.primary.connect()) as session:
        with pytest.raises(OSError) as error, (volume / "filler").open("wb", buffering=0) as file:
            while True:
                file.write(bytes(1 << 20))
        assert error.value.errno == errno.ENOSPC
        if is_requested:
            assert group.standby.run("failover", primary="w1").changed
        else:
            with pytest.raises(psycopg2.Error):
                for _ in range(20):
                    session.cursor().execute("SELECT pg_create_restore_point('filler'), pg_switch_wal()")
            eventually(group.standby.is_primary)
    assert_standby_has_taken_over(group)


def test_primary_without_a_standby_recovers_in_place_and_a_failing_copy_ends_the_wait(group, monkeypatch):
    group.start(with_standby=False)
    commit_rows(group.primary)
    started = group.primary.value("SELECT pg_postmaster_start_time()")
    crash(group.primary)
    eventually(lambda: group.primary.value("SELECT pg_postmaster_start_time()") > started)
    eventually(group.primary.is_primary)
    assert group.primary.value("SELECT count(*) FROM ledger") == ROWS

    # The standby's first copy waits for a checkpoint, and all later ones fail.
    checkpointer = group.primary.value("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
    os.kill(checkpointer, signal.SIGSTOP)
    group.standby.start()
    copy = eventually(lambda: find_base_backup(str(group.standby.data_dir)))
    assert not find_base_backup(str(group.primary.data_dir))
    refuse_new_sessions(group.primary)
    os.kill(copy, signal.SIGKILL)
    os.kill(checkpointer, signal.SIGCONT)
    monkeypatch.setattr(patroni.Patroni.wait_for, "__defaults__", (12,))
    monkeypatch.setattr(systemd, "read_journal_tail", lambda _unit: group.standby.log.read_text())
    with raises(patroni.StateTimeout, "CITUS_STANDBY_COPY_FAILED", "pg_hba.conf"):
        group.standby.patroni.wait_until_ready()
    with raises(Refused, "CITUS_PRIMARY_STILL_RUNNING", "w1"):
        group.standby.run("failover", primary="w1")
