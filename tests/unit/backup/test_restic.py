"""Calling restic and classifying its errors. The texts are from 0.14 (Debian 12) and 0.18 (Debian 13)."""

import json
import subprocess

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup import restic
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import (
    BackupFailed,
    Damaged,
    Locked,
    NoRepository,
    NotReachable,
)
from messages import Message, raises

REPOSITORY = "s3:https://s3.example.net/cistern"
CONFIG = "unable to open config file: "
ASKS = "\nIs there a repository at the following location?\n/srv/backup\n"
LOCKED = (
    "unable to create lock in backend: repository is already locked by PID 5 on h by root (UID 0, GID 0)\n"
    "lock was created at 2026-11-28 20:45:49 (2.7s ago)\nstorage ID 35452df1\n"
    "the `unlock` command can be used to remove stale locks\n"
)
LOCK = "unable to create lock in backend: "
REFUSED = 'Head "http://vault/config": dial tcp 10.0.0.1:22: connect: connection refused'


class FakeRun:
    """A fake subprocess.run. `answers` are (code, stdout, stderr); the last one repeats."""

    def __init__(self, *answers):
        self.answers, self.commands, self.options = list(answers), [], []

    def __call__(self, command, **options):
        self.commands.append(command)
        self.options.append(options)
        code, output, complaint = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if code is None:
            raise subprocess.TimeoutExpired(command, options["timeout"], stderr=complaint)
        return subprocess.CompletedProcess(command, code, output, complaint)


def fake_restic(monkeypatch, tmp_path, *answers, repository=REPOSITORY, environment=None):
    """Return a Restic client and the fake that records its calls."""
    called = FakeRun(*answers)
    monkeypatch.setattr(restic.subprocess, "run", called)
    (tmp_path / "state").mkdir(exist_ok=True)
    return restic.Restic(repository, environment or {}, str(tmp_path), str(tmp_path / "state")), called


# -- Errors

ABSENT = [
    f"Fatal: {CONFIG}stat /srv/backup/config: no such file or directory{ASKS}",
    f"Fatal: repository does not exist: {CONFIG}stat /srv/backup/config: no such file or directory{ASKS}",
    f"Fatal: unable to open config file: Lstat: file does not exist{ASKS}",
    f"Fatal: unable to open config file: Stat: The specified key does not exist.{ASKS}",
    f"Fatal: unable to open config file: unexpected HTTP response (404): 404 Not Found{ASKS}",
    f"Fatal: repository does not exist: unable to open config file: Stat: b2_download_file_by_name: 404: {ASKS}",
    f"subprocess ssh: Authorized use only\nFatal: unable to open config file: Lstat: file does not exist{ASKS}",
]
UNREACHABLE = [
    f"Fatal: unable to open config file: client.Head: {REFUSED}{ASKS}",
    f"Fatal: unable to open config file: Stat: Get: dial tcp: lookup s3.example.net: no such host{ASKS}",
    f"Fatal: unable to open config file: Stat: 500 Internal Server Error{ASKS}",
    f"{LOCK}Save: {REFUSED}\n",
    "subprocess ssh: ssh: connect to host vault port 22: Connection refused\n"
    "Fatal: unable to open repository at sftp:vault:/x: unable to start the sftp session, error: EOF\n",
    "Load(<index/1>, 0, 0) returned error, retrying after 1s: read tcp: i/o timeout\nFatal: i/o timeout\n",
]


@pytest.mark.parametrize(
    ("complaint", "kind", "meaning"),
    [
        *[(text, NoRepository, Message("BACKUP_REPOSITORY_MISSING")) for text in ABSENT],
        *[(text, NotReachable, Message("BACKUP_REPOSITORY_UNREACHABLE", "cat")) for text in UNREACHABLE],
        ("Fatal: wrong password or no key found\n", NotReachable, Message("BACKUP_WRONG_PASSWORD")),
        (LOCKED, Locked, Message("BACKUP_REPOSITORY_LOCKED")),
        (LOCKED.replace("locked", "locked exclusively"), Locked, Message("BACKUP_REPOSITORY_LOCKED")),
        (f"{LOCK}write /srv/locks/1: no space left on device\n", BackupFailed, Message("BACKUP_REPOSITORY_FULL")),
        (
            f"{LOCK}Save: server response unexpected: 507 Insufficient Storage\n",
            BackupFailed,
            Message("BACKUP_REPOSITORY_FULL"),
        ),
        (f"{LOCK}OpenFile: read-only file system\n", NotReachable, Message("BACKUP_ACCESS_DENIED")),
        (
            "Fatal: unable to open repository at s3:https://s3.example.net/c: 403 Forbidden\n",
            NotReachable,
            Message("BACKUP_ACCESS_DENIED"),
        ),
        ("Fatal: unable to open config file: Stat: Access Denied.\n", NotReachable, Message("BACKUP_ACCESS_DENIED")),
        (
            "subprocess ssh: backup@vault: Permission denied (publickey).\n",
            NotReachable,
            Message("BACKUP_ACCESS_DENIED"),
        ),
        ('invalid id "dead": no matching ID found for prefix "dead"\n', BackupFailed, Message("BACKUP_NOT_FOUND")),
        ("Fatal: failed to find snapshot: no snapshot found\n", BackupFailed, Message("BACKUP_NOT_FOUND")),
        (
            "Pack ID does not match, want 1f, got de\nFatal: repository contains errors\n",
            Damaged,
            Message("BACKUP_REPOSITORY_CORRUPT"),
        ),
        (
            "error for tree 1f: tree 1f: not found\nFatal: repository contains errors\n",
            Damaged,
            Message("BACKUP_REPOSITORY_CORRUPT"),
        ),
        (
            "ignoring error for /dump.rdb: ciphertext verification failed\nFatal: There were 2 errors\n",
            Damaged,
            Message("BACKUP_REPOSITORY_CORRUPT"),
        ),
        ("Fatal: unknown error\n", BackupFailed, Message("BACKUP_RESTIC_FAILED", "cat", "unknown error")),
        ("", BackupFailed, Message("BACKUP_RESTIC_FAILED", "cat")),
    ],
)
@pytest.mark.parametrize("as_object", [False, True])
def test_known_restic_errors_map_to_error_codes(monkeypatch, tmp_path, complaint, kind, meaning, as_object):
    # With --json, restic 0.18 reports errors in this format.
    text = json.dumps({"message_type": "exit_error", "code": 1, "message": complaint}, separators=(",", ":")) + "\n"
    found, _called = fake_restic(monkeypatch, tmp_path, (1, "", text if as_object else complaint))
    with pytest.raises(BackupFailed) as raised:
        found.call("cat", "config")
    assert type(raised.value) is kind and raised.value == meaning
    assert "\n" not in str(raised.value) and "message_type" not in str(raised.value)


@pytest.mark.parametrize(
    ("complaint", "words"),
    [
        (ABSENT[0], "unable to open config file: stat /srv/backup/config: no such file or directory"),
        (LOCKED, f"{LOCK}repository is already locked by PID 5 on h by root (UID 0, GID 0)"),
        # ssh's line contains the cause.
        (
            UNREACHABLE[4],
            "subprocess ssh: ssh: connect to host vault port 22: Connection refused; "
            "unable to open repository at sftp:vault:/x: unable to start the sftp session, error: EOF",
        ),
        ("subprocess ssh: Host key verification failed.\n", "subprocess ssh: Host key verification failed."),
        (f"Fatal: {'x' * 400}", "x" * 300),
    ],
)
def test_restic_error_summary_keeps_only_the_relevant_lines(complaint, words):
    assert restic._summarize_errors(restic._decode_errors(complaint)) == words


@pytest.mark.parametrize(
    ("complaint", "sentence"),
    [
        (None, Message("BACKUP_REPOSITORY_TIMEOUT", 9)),
        (b"Stat returned error, retrying: 500\xff\n", Message("BACKUP_REPOSITORY_TIMEOUT", 9, "Stat returned error")),
        (b"Fatal: The specified bucket does not exist\n", Message("BACKUP_BUCKET_MISSING")),
    ],
)
def test_unresponsive_repository_times_out(monkeypatch, tmp_path, complaint, sentence):
    found, called = fake_restic(monkeypatch, tmp_path, (None, "", complaint))
    with pytest.raises(NotReachable) as raised:
        found.call("cat", "config", seconds=9)
    assert raised.value == sentence and called.options[0]["timeout"] == 9


def test_checking_whether_a_repository_exists_fails_if_it_is_unreachable(monkeypatch, tmp_path):
    for answer, there in (((0, "{}", ""), True), ((1, "", ABSENT[0]), False)):
        assert fake_restic(monkeypatch, tmp_path, answer)[0].repository_exists() is there
    for complaint in (UNREACHABLE[0], "Fatal: wrong password or no key found\n"):
        with pytest.raises(NotReachable):
            fake_restic(monkeypatch, tmp_path, (1, "", complaint))[0].repository_exists()


def test_restic_init_tolerates_existing_repository(monkeypatch, tmp_path):
    again = "Fatal: create repository at /srv/backup failed: config file already exists\n\n"
    assert fake_restic(monkeypatch, tmp_path, (0, "created", ""))[0].create_repository() is True
    assert fake_restic(monkeypatch, tmp_path, (1, "", again))[0].create_repository() is False
    with raises(BackupFailed, "BACKUP_REPOSITORY_FULL"):
        fake_restic(monkeypatch, tmp_path, (1, "", "Fatal: create repository failed: no space left on device"))[
            0
        ].create_repository()


# -- Command lines


def test_restic_snapshots_are_filtered_by_deployment(monkeypatch, tmp_path):
    listed = [
        {"short_id": "1", "time": "t", "tags": None, "tree": "a"},
        {"short_id": "2", "time": "t", "tags": ["redis"]},
    ]
    found, called = fake_restic(monkeypatch, tmp_path, (0, json.dumps(listed), ""))
    assert found.snapshots("cache") == [restic.Snapshot("1", "t"), restic.Snapshot("2", "t", ["redis"])]
    assert called.commands[0][1:] == ["snapshots", "--host", "cache", "--tag", "redis", "--json"]
    for nothing in ("[]\n", "null\n", ""):
        assert fake_restic(monkeypatch, tmp_path, (0, nothing, ""))[0].snapshots("cache") == []


def test_restic_json_lines_output_is_parsed(monkeypatch, tmp_path):
    printed = '{"message_type":"status"}\n\n{"message_type":"summary","snapshot_id":"4e00c3e7"}\n'
    found, called = fake_restic(monkeypatch, tmp_path, (0, printed, ""))
    assert found.back_up("dump.rdb", cwd="/srv") == "4e00c3e7"
    assert called.commands[0][1:] == ["backup", "dump.rdb", "--json"] and called.options[0]["cwd"] == "/srv"


def test_restic_arguments_contain_no_secrets(monkeypatch, tmp_path):
    secrets = {"AWS_SECRET_ACCESS_KEY": "geheim-1", "SSH_AUTH_SOCK": "/geheim-2"}
    for name, text in (("repository.password", "geheim-3"), ("ssh.key", "geheim-4")):
        (tmp_path / name).write_text(text, encoding="utf-8")
    for repository in ("rest:https://u:geheim-5@vault/", "sftp://backup@vault//srv", "/srv/geheim-6"):
        where = {"repository": repository, "environment": secrets}
        found, called = fake_restic(monkeypatch, tmp_path, (0, "", ""), **where)
        found.call("backup", "dump.rdb")
        environment = called.options[0]["env"]
        assert called.commands[0][0] == "/usr/bin/restic" and "geheim" not in " ".join(called.commands[0])
        assert environment["RESTIC_REPOSITORY"] == repository and environment["AWS_SECRET_ACCESS_KEY"] == "geheim-1"
        assert environment["RESTIC_PASSWORD_FILE"] == str(tmp_path / "repository.password")
        assert environment["RESTIC_CACHE_DIR"].startswith(environment["TMPDIR"]) and "HOME" not in environment
        # A prompt would otherwise block the job.
        assert called.options[0]["stdin"] == subprocess.DEVNULL


SSH_OPTIONS = "-F none -o BatchMode=yes -o UserKnownHostsFile=STATE/known_hosts -o ServerAliveInterval=15 "
SSH_OPTIONS += "-o ServerAliveCountMax=4 -o ConnectTimeout=30"


@pytest.mark.parametrize(
    ("repository", "words"),
    [
        ("sftp:backup@vault:/srv/cache", "-l backup vault"),
        ("sftp:vault:cache", "vault"),
        # A path that starts with a number is not a port.
        ("sftp:backup@vault:2222/cache", "-l backup vault"),
        ("sftp://backup@vault:2222//srv/cache", "-p 2222 -l backup vault"),
        ("sftp://vault//srv/cache", "vault"),
        ("sftp://backup@[2001:db8::1]:2222//srv", "-p 2222 -l backup 2001:db8::1"),
        ("sftp://[2001:db8::1]//srv", "2001:db8::1"),
    ],
)
@pytest.mark.parametrize("has_key", [False, True])
def test_builds_ssh_command_for_sftp_repository(monkeypatch, tmp_path, repository, words, has_key):
    if has_key:
        (tmp_path / "ssh.key").write_text("geheim", encoding="utf-8")
    found, called = fake_restic(monkeypatch, tmp_path, (0, "", ""), repository=repository)
    found.call("snapshots")
    key = f" -i {tmp_path}/ssh.key -o IdentitiesOnly=yes" if has_key else ""
    command = f"sftp.command=ssh {SSH_OPTIONS}{key} {words} -s sftp".replace("STATE", str(tmp_path / "state"))
    assert called.commands[0][1:] == ["-o", command, "snapshots"]


@pytest.mark.parametrize("repository", ["/srv/sftp:backup", "s3:s3.example.net/b", "rest:https://vault/"])
def test_restic_gets_no_ssh_option_for_backends_other_than_sftp(monkeypatch, tmp_path, repository):
    found, called = fake_restic(monkeypatch, tmp_path, (0, "", ""), repository=repository)
    found.call("snapshots")
    assert called.commands[0][1:] == ["snapshots"]


# -- Ownership errors

CHOWN_ERROR = "ignoring error for /dump.rdb: lchown /var/lib/x/dump.rdb: invalid argument\n"


@pytest.mark.parametrize(
    ("complaint", "passes"),
    [
        (f"{CHOWN_ERROR}Fatal: There were 1 errors\n", True),
        (f"{CHOWN_ERROR}{CHOWN_ERROR}Fatal: There were 2 errors\n", True),
        # At least one error is of another kind or is not listed.
        (
            f"{CHOWN_ERROR}ignoring error for /dump.rdb: ciphertext verification failed\nFatal: There were 2 errors\n",
            False,
        ),
        (f"{CHOWN_ERROR}Fatal: There were 2 errors\n", False),
        (f"{CHOWN_ERROR}Fatal: unable to read\n", False),
        ("Fatal: There were 0 errors\n", True),
    ],
)
def test_restic_restore_ignores_only_ownership_errors(monkeypatch, tmp_path, complaint, passes):
    found, _called = fake_restic(monkeypatch, tmp_path, (1, "", complaint))
    if passes:
        assert found.call("restore", "1") == ""
    else:
        with pytest.raises(BackupFailed):
            found.call("restore", "1")


def test_restic_backup_fails_on_ownership_errors(monkeypatch, tmp_path):
    found, _called = fake_restic(monkeypatch, tmp_path, (1, "", f"{CHOWN_ERROR}Fatal: There were 1 errors\n"))
    with pytest.raises(BackupFailed):
        found.call("backup", "1")


LOCK_VANISHED = (
    "remove /srv/backup/locks/35452df1: no such file or directory\n"
    "github.com/restic/restic/internal/backend/local.(*Local).Remove\n"
    "\tgithub.com/restic/restic/internal/backend/local/local.go:301\n"
    "runtime.goexit\n\truntime/asm_amd64.s:1594\n"
)


def test_unlock_succeeds_if_another_job_removes_the_stale_lock_first(monkeypatch, tmp_path):
    client, called = fake_restic(monkeypatch, tmp_path, (1, "", LOCK_VANISHED), (0, "", ""))
    client.unlock()
    assert len(called.commands) == 2


def test_job_waits_out_a_lock_only_once(monkeypatch, tmp_path):
    client, called = fake_restic(monkeypatch, tmp_path, (1, "", LOCKED))
    monkeypatch.setattr(restic.wait, "poll", lambda timeout, interval: range(0, timeout + 1, interval))
    client.timeout = 3 * restic.LOCK_RETRY_SECONDS
    for command in ("forget", "snapshots"):
        with pytest.raises(Locked):
            client.call(command)
    assert [each[-1] for each in called.commands] == ["forget"] * 4 + ["snapshots"]


def test_unlock_does_not_wait_twice_for_an_unreachable_repository(monkeypatch, tmp_path):
    client, called = fake_restic(monkeypatch, tmp_path, (1, "", UNREACHABLE[0]))
    with pytest.raises(NotReachable):
        client.unlock()
    assert len(called.commands) == 1


def test_error_names_the_cause_instead_of_the_stack_trace(monkeypatch, tmp_path):
    client, _called = fake_restic(monkeypatch, tmp_path, (1, "", LOCK_VANISHED))
    with pytest.raises(BackupFailed, match="locks/35452df1"):
        client.call("unlock")
