"""The error for a server that fails to start begins with the cause, and the module returns the log once."""

import subprocess
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import logs, steps, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding

# From Debian 12's systemd, Redis and PostgreSQL.
EARLIER_START = ["Starting a.service - Store...", "an old error", "Stopped a.service - Store."]
EXIT = "a.service: Main process exited, code=exited, status=1/FAILURE"
ENDING = [EXIT, "a.service: Failed with result 'exit-code'.", "Failed to start a.service - Store."]
REDIS = """\
704:M 04 Jan 2027 20:13:59.360 # Server can't set maximum open files to 70032 because of OS error: Not permitted.
704:M 04 Jan 2027 20:13:59.360 * monotonic clock: POSIX clock_gettime
704:M 04 Jan 2027 20:13:59.360 # WARNING Memory overcommit must be enabled! Without it, a background save may fail
704:M 04 Jan 2027 20:13:59.360 # Warning: Could not create server TCP listening socket 127.0.0.1:6379: bind: Address
704:M 04 Jan 2027 20:13:59.360 # Failed listening on port 6379 (TCP), aborting.
"""
POSTGRESQL = """\
2027-01-04 20:13:59.360 UTC [81] LOG:  starting PostgreSQL 15.15
2027-01-04 20:13:59.360 UTC [81] FATAL:  could not map anonymous shared memory: Cannot allocate memory
2027-01-04 20:13:59.360 UTC [81] LOG:  database system is shut down
"""
PG_CTL = "pg_ctl: could not start server\nExamine the log output.\n"
RECOVERY = """\
2027-01-04 20:13:59.360 UTC [82] PANIC:  could not locate a valid checkpoint record
2027-01-04 20:13:59.360 UTC [81] LOG:  startup process (PID 82) was terminated by signal 6: Aborted
2027-01-04 20:13:59.360 UTC [83] FATAL:  the database system is starting up
2027-01-04 20:13:59.360 UTC [81] LOG:  aborting startup due to startup process failure
"""
NO_SOCKET = "Warning: Could not create server TCP listening socket"
# With `bind 127.0.0.1 -::1`, the server survives this.
OPTIONAL_ADDRESS = f"704:M 04 Jan 2027 20:13:59.360 # {NO_SOCKET} ::1:6379: bind: Cannot assign requested address"
NOT_BOUND = 'LOG:  could not bind IPv6 address "::1"\nWARNING:  could not create listen socket for "::1"\n'
INITIALIZED = """\
704:M 04 Jan 2027 20:13:59.360 # Failed to write PID file: Permission denied
704:M 04 Jan 2027 20:13:59.360 # Server initialized
704:M 04 Jan 2027 20:13:59.360 # WARNING Memory overcommit must be enabled! Without it, a background save may fail
704:M 04 Jan 2027 20:13:59.360 # """
DIRECTIVE = [
    "*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***",
    "Reading the configuration file, at line 26",
    ">>> 'a b'",
]


@pytest.fixture
def fail_start(monkeypatch, tmp_path):
    """Return a function that fails a start with these new lines in the log and the journal, and returns the error."""
    log = tmp_path / "server.log"
    log.write_text("an old error\n")

    def fail(text="", journal=()):
        def call(operation, *_units, **_options):
            if operation == "restart":
                log.write_text(log.read_text() + text)
            return subprocess.CompletedProcess([], 1, "", "Job for a.service failed.\nSee systemctl status")

        lines = [*EARLIER_START, EARLIER_START[0], *journal, *ENDING]
        monkeypatch.setattr(systemd, "_call_systemctl", call)
        monkeypatch.setattr(systemd, "read_journal_tail", lambda _unit: "\n".join(lines))
        with pytest.raises(RuntimeError) as error:
            systemd.start_or_restart_unit("restart", "a.service", str(log))
        return error.value

    return fail


@pytest.mark.parametrize(
    ("text", "journal", "cause"),
    [
        (REDIS, [], "Warning: Could not create server TCP"),
        (POSTGRESQL, ["pg_ctl: could not start server"], "FATAL:  could not map"),
        (f"{INITIALIZED}Unknown command 'foo' reading the append only file a.aof\n", [], "Unknown command"),
        (f"{INITIALIZED}Aborting Redis startup because of ACL errors: a:1. WARNING: ACL errors\n", [], "Aborting"),
        (f"{OPTIONAL_ADDRESS}\nFailed opening Unix socket: bind: No such file\n", [], "Failed opening Unix socket"),
        ("\n".join([OPTIONAL_ADDRESS, *REDIS.splitlines()[-2:]]), [], f"{NO_SOCKET} 127.0.0.1"),
        (f"{NOT_BOUND}FATAL:  could not create lock file\n", [], "FATAL:  could not create lock file"),
        (f"{NOT_BOUND}FATAL:  could not create any TCP/IP sockets\n", [], "LOG:  could not bind"),
        (POSTGRESQL + PG_CTL, [], "FATAL:  could not map"),
        (RECOVERY + PG_CTL, [], "PANIC:  could not locate"),
        ("", [*DIRECTIVE, "Permission denied"], ">>> 'a b': Permission denied"),
        ("", [*DIRECTIVE, "argument must be 'yes' or 'no'"], ">>> 'a b': argument must"),
        (RECOVERY.replace("aborting startup", "shutting down"), [], "PANIC:  could not locate"),
        ("", ["[GUARD] Starting as a replica", DIRECTIVE[0], "Can't open the log file"], "Can't open"),
        ("", ["[GUARD] Starting as a replica", "[GUARD] Not starting"], "[GUARD] Not starting"),
        ("", ["the volume is not mounted"], "the volume is not mounted"),
        ("", ["a.service: Failed to locate executable /bin/a: No such file"], "Failed to locate"),
        ("", [], "Main process exited, code=exited"),
        (REDIS, ["a.service: Main process exited, code=killed, status=9/KILL"], "Main process exited, code=killed"),
        ("704:M 04 Jan 2027 20:13:59.360 # Your 'ulimit -n' is too low\n", [], "Your 'ulimit -n'"),
    ],
)
def test_error_starts_with_the_cause_and_points_to_the_doctor(fail_start, text, journal, cause):
    error = fail_start(text, journal)
    assert error.args[0].text.startswith(cause) and "cistern.core.doctor" in str(error) and "\n" not in str(error)


def test_log_has_only_the_lines_of_this_start(fail_start):
    assert logs.find_excerpt(fail_start(POSTGRESQL, POSTGRESQL.splitlines())) == [*POSTGRESQL.splitlines(), EXIT]


def test_long_line_appears_once(fail_start):
    line = "FATAL:" + " long" * 100
    assert len(logs.find_excerpt(fail_start(f"{line}\n", [line]))) == len([line, EXIT])


def test_long_remedy_of_a_job_is_complete(fail_start):
    line = "[BACKUP_STANZA_MISMATCH] Run:" + " long" * 100 + " stanza-upgrade"
    assert line in str(fail_start("", [line]))


def test_reasons_for_a_restart_do_not_precede_the_cause(fail_start):
    restart = mock.Mock(describe=lambda: "restart 15/citus: huge_pages: try -> on")
    restart.apply.side_effect = fail_start(POSTGRESQL)
    with pytest.raises(RuntimeError, match="15/citus: FATAL"):
        steps.apply_steps([restart], None)


def test_secrets_are_masked(fail_start):
    error = fail_start(">>> 'requirepass hunter2 more'\n", [">>> 'masterauth hunter2'"])
    shown = f"{error} {logs.find_excerpt(error)}"
    assert "hunter2" not in shown and "requirepass" in shown


def test_failed_rollback_repeats_neither_the_cause_nor_the_log(fail_start):
    first, second = fail_start(REDIS), fail_start(REDIS.replace("704", "729"))
    error = RuntimeError(systemd.explain_failed_rollback("REDIS_ROLLBACK_FAILED", first, second))
    error.__cause__ = first
    assert error.args[0].text.startswith("Warning: Could not") and str(error).count("Could not") == 1
    assert logs.find_excerpt(error) == logs.find_excerpt(first) != []


def test_failed_rollback_names_a_second_cause(fail_start):
    finding = systemd.explain_failed_rollback("A", fail_start(REDIS), RuntimeError(Finding("B", "no space")))
    assert "no space" in finding.text


@pytest.mark.parametrize(("load", "queries"), [("loaded", 2), ("masked", 1)])
def test_waits_for_a_daemon_reload_unless_the_unit_is_masked(monkeypatch, load, queries):
    replies = [f"LoadState={load}\nNeedDaemonReload={flag}" for flag in ("yes", "no")]
    monkeypatch.setattr(systemd, "_call_systemctl", lambda *_: subprocess.CompletedProcess([], 0, replies.pop(0)))
    systemd.read_unit_states(["a.service"])
    assert 2 - len(replies) == queries
