"""Run restic and translate its errors.

Secrets are passed in files and in the environment, never in arguments. Only features common to 0.14 (Debian 12) to
0.19 are used.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..host import activity, fs, records, wait
from ..host.findings import Finding
from .errors import AlreadyInitialized, BackupFailed, Damaged, Locked, NoRepository, NotReachable

BINARY = "/usr/bin/restic"
# Timeout of read-only queries. restic itself retries an unreachable backend for 15 minutes.
QUERY_TIMEOUT_SECONDS = 120
LOCK_RETRY_SECONDS = 2
# restic 0.17 and later have exit codes for three errors. Earlier releases exit with 1, so the patterns below remain.
EXIT_CODES = {10: "BACKUP_REPOSITORY_MISSING", 11: "BACKUP_REPOSITORY_LOCKED", 12: "BACKUP_WRONG_PASSWORD"}
# The backends' errors for a missing file. "Is there a repository?" follows any error, so it is not used.
ABSENT = re.compile(
    r"unable to open config file.*((file|key|bucket|blob|container|object|>) (does not exist|not found)"
    r"|no such (file|object)|NoSuchBucket|[ (]404[):, ])",
    re.IGNORECASE,
)
# restic 0.18 does not create a missing bucket, and retries for 15 minutes.
NO_BUCKET = re.compile(r"bucket does not exist|NoSuchBucket", re.IGNORECASE)
UNREACHABLE = re.compile(
    r"dial tcp|connection refused|connection reset|no such host|timed? ?out|ssh: |subprocess ssh", re.IGNORECASE
)
# S3's messages for a deleted key and a wrong secret. restic 0.18 retries them like a lost connection.
REJECTED_KEY = re.compile(r"Access Key Id you provided does not exist|signature we calculated does not match")
ACCESS_DENIED = Finding(
    "BACKUP_ACCESS_DENIED",
    "the repository denied access",
    "Check the credentials in redis_backup and their permissions on the repository",
)
KNOWN_ERRORS = (
    (
        r"wrong password or no key found",
        NotReachable,
        Finding(
            "BACKUP_WRONG_PASSWORD",
            "the repository password is wrong",
            "Set `password` in redis_backup to the password that the repository was created with, then "
            "run cistern.core.redis",
        ),
    ),
    (
        r"already locked",
        Locked,
        Finding(
            "BACKUP_REPOSITORY_LOCKED",
            "the repository is locked by another job",
            "Retry when that job has finished; the next backup removes a stale lock",
        ),
    ),
    (
        r"no space left|disk quota|507 Insufficient",
        BackupFailed,
        Finding(
            "BACKUP_REPOSITORY_FULL",
            "the repository is full",
            "Add space to the repository, or reduce `keep` in redis_backup",
        ),
    ),
    # OpenSSH reports a full disk only with this generic error.
    (
        r"SSH_FX_FAILURE",
        BackupFailed,
        Finding("BACKUP_SFTP_WRITE_FAILED", "the SFTP server rejected a write; its disk may be full"),
    ),
    (r"read-only file system|permission denied|403 Forbidden|Access Denied", NotReachable, ACCESS_DENIED),
    (r"no snapshot found|no matching ID", BackupFailed, Finding("BACKUP_NOT_FOUND", "the snapshot does not exist")),
    (
        r"ciphertext verification failed|invalid data returned|hash mismatch|contains (\d+ )?errors"
        r"|\b(ID|hash|size) does not match",
        Damaged,
        Finding(
            "BACKUP_REPOSITORY_CORRUPT",
            "the repository is corrupt",
            "Do not delete anything from it; see docs/alerts/RedisBackupFailed.md",
        ),
    ),
)
OWNER = re.compile(r": lchown \S+: invalid argument$")
# A function and its source position in Go's stack trace, which follows an unexpected error.
STACK_FRAME = re.compile(r"^\S+\n\t\S+:\d+$", re.MULTILINE)
# Prefixes of output lines that do not explain the error.
IGNORED_PREFIXES = ("Is there a repository", "lock was created at", "storage ID", "the `unlock` command")


@dataclass(frozen=True)
class Snapshot:
    """An entry in the output of `restic snapshots --json`."""

    short_id: str
    time: str
    tags: list[str] = field(default_factory=list)
    # Changing the tags gives a snapshot a new ID. This is the ID that it was created with, or "" if it still has it.
    original: str = ""


@dataclass(frozen=True)
class _Progress:
    """A line in the output of `restic backup --json`."""

    message_type: str = ""
    snapshot_id: str = ""


class Restic:
    """A restic client for one repository. `credentials` and `state` are directories.

    Without `takes_locks`, a concurrent prune can make a read fail. It cannot change what a read returns.
    """

    def __init__(
        self, repository: str, environment: Mapping[str, str], credentials: str, state: str, takes_locks: bool = True
    ) -> None:
        self.repository = repository
        # A command prefix, such as one that changes the user.
        self.launcher: list[str] = []
        # Seconds to wait for another job's exclusive lock.
        self.timeout: float = 0
        self._environment = {
            "PATH": os.environ.get("PATH", "/usr/bin:/bin"),
            "TMPDIR": state,
            # restic reads and prints local times, which are ambiguous when daylight saving time ends.
            "TZ": "UTC",
            # restic shares the machine with a server that may be full. By default, Go lets the heap double.
            "GOGC": "20",
            "RESTIC_REPOSITORY": self.repository,
            "RESTIC_PASSWORD_FILE": os.path.join(credentials, "repository.password"),
            "RESTIC_CACHE_DIR": os.path.join(state, "cache"),
            **environment,
        }
        self._options = _build_sftp_options(self.repository, os.path.join(credentials, "ssh.key"), state)
        self._options += [] if takes_locks else ["--no-lock"]

    def call(self, *words: str, seconds: float | None = None, cwd: str | None = None) -> str:
        """Run restic and return its output. `seconds` is a timeout. Raises BackupFailed."""
        for _elapsed in wait.poll(self.timeout, LOCK_RETRY_SECONDS):
            try:
                return activity.call(f"restic {words[0]}", lambda: self._run_restic(words, seconds, cwd))
            except Locked as error:
                locked = error
        # The job's remaining calls would meet the same lock.
        self.timeout = 0
        raise locked

    def _run_restic(self, words: Sequence[str], seconds: float | None, cwd: str | None) -> str:
        try:
            done = subprocess.run(
                [*self.launcher, BINARY, *self._options, *words],
                env=self._environment,
                cwd=cwd,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                errors="replace",
                timeout=seconds,
                check=False,
            )
        except subprocess.TimeoutExpired as error:
            detail = _summarize_errors(_decode_errors(error.stderr or ""))
            if REJECTED_KEY.search(detail):
                raise _classify_error(detail, words[0]) from error
            if NO_BUCKET.search(detail):
                raise NotReachable(
                    Finding(
                        "BACKUP_BUCKET_MISSING",
                        f"the bucket does not exist; create it, then run cistern.core.redis ({detail})",
                    )
                ) from error
            raise NotReachable(
                Finding(
                    "BACKUP_REPOSITORY_TIMEOUT",
                    f"the repository did not respond within {seconds} s ({detail})",
                    "See docs/alerts/RedisBackupRepositoryUnreachable.md",
                )
            ) from error
        if done.returncode and not (words[0] == "restore" and _has_only_ownership_errors(done.stderr)):
            raise _classify_error(done.stderr, words[0], done.returncode)
        return done.stdout

    def back_up(self, *arguments: str, cwd: str) -> str:
        """Run `restic backup` and return the snapshot ID."""
        with activity.phase("", activity.measure_programs("uploading", "rchar", fs.measure_tree(cwd))):
            lines = self.call("backup", *arguments, "--json", cwd=cwd).splitlines()
        printed = [records.load(_Progress, json.loads(line), ignore_unknown=True) for line in lines if line.strip()]
        return next(each.snapshot_id for each in printed if each.message_type == "summary")

    def repository_exists(self, seconds: float = QUERY_TIMEOUT_SECONDS) -> bool:
        """Whether the repository exists. Raises NotReachable if it is unreachable or the password is wrong."""
        try:
            self.call("cat", "config", seconds=seconds)
        except NoRepository:
            return False
        return True

    def create_repository(self) -> bool:
        """Create the repository. Return False if it already exists."""
        try:
            self.call("init", seconds=QUERY_TIMEOUT_SECONDS)
        except AlreadyInitialized:
            return False
        return True

    def unlock(self) -> None:
        """Remove old locks and the locks of dead local processes. Raises BackupFailed."""
        try:
            self.call("unlock", seconds=QUERY_TIMEOUT_SECONDS)
        except NotReachable:
            raise
        except BackupFailed:
            # restic 0.14 fails if another job removes a stale lock first (RemoveStaleLocks in internal/restic/lock.go).
            self.call("unlock", seconds=QUERY_TIMEOUT_SECONDS)

    def snapshots(self, series: str) -> list[Snapshot]:
        """Return the Redis snapshots whose restic host name is `series`."""
        output = self.call("snapshots", "--host", series, "--tag", "redis", "--json", seconds=QUERY_TIMEOUT_SECONDS)
        found = json.loads(output.strip() or "[]") or []
        return [records.load(Snapshot, each, ignore_unknown=True) for each in found]


def _has_only_ownership_errors(text: str) -> bool:
    """Whether `restic restore` failed only to set file owners, in which case the restored data is complete.

    This happens with another host's backup, whose UIDs do not exist in this systemd unit's user namespace.
    """
    found = re.findall(r"^ignoring error for .*$", text, re.MULTILINE)
    count = re.search(r"^Fatal: There were (\d+) errors$", text, re.MULTILINE)
    return count is not None and int(count[1]) == len(found) and all(OWNER.search(line) for line in found)


def _classify_error(text: str, operation: str, exit_code: int = 1) -> BackupFailed:
    """Return the exception for restic's error output, with an explanation if the error is known."""
    text = _decode_errors(text)
    detail, known = _summarize_errors(text), EXIT_CODES.get(exit_code)
    if operation == "init" and re.search("already (exists|initialized)", detail):
        return AlreadyInitialized(Finding("BACKUP_RESTIC_FAILED", f"restic init failed: {detail}"))
    if REJECTED_KEY.search(text):
        return NotReachable(replace(ACCESS_DENIED, problem=f"{ACCESS_DENIED.problem} (restic {operation}: {detail})"))
    # Other lines may be an SSH server's banner, or errors that a retry has overcome.
    is_absent = any(ABSENT.search(line) and not UNREACHABLE.search(line) for line in text.splitlines())
    if known == "BACKUP_REPOSITORY_MISSING" or (is_absent and not known):
        return NoRepository(
            Finding(
                "BACKUP_REPOSITORY_MISSING",
                f"the repository does not exist (restic {operation}: {detail})",
                "Check its location, and that its volume is mounted. If it was emptied, see "
                "docs/alerts/RedisBackupRepositoryUnreachable.md",
            )
        )
    for pattern, kind, meaning in KNOWN_ERRORS:
        if meaning.code == known if known else re.search(pattern, text, re.IGNORECASE):
            return kind(Finding(meaning.code, f"{meaning.problem} (restic {operation}: {detail})", meaning.remedy))
    if UNREACHABLE.search(text) or "unable to open" in text:
        return NotReachable(
            Finding(
                "BACKUP_REPOSITORY_UNREACHABLE",
                f"cannot reach the backup repository (restic {operation}: {detail})",
                "See docs/alerts/RedisBackupRepositoryUnreachable.md",
            )
        )
    return BackupFailed(Finding("BACKUP_RESTIC_FAILED", f"restic {operation} failed: {detail}"))


def _decode_errors(text: str | bytes) -> str:
    """Return restic's error output as plain text. With --json, 0.18 wraps errors in JSON objects."""
    text = text.decode("utf-8", "replace") if isinstance(text, bytes) else text
    return re.sub(
        r'^{.*?"message":("(?:[^"\\]|\\.)*").*$', lambda found: json.loads(found[1]), text, flags=re.MULTILINE
    )


def _summarize_errors(text: str) -> str:
    """Summarize restic's error output in one line: the last message from ssh, if any, and restic's last error.

    For an SFTP repository, only the message from ssh gives the cause.
    """
    text = STACK_FRAME.sub("", text)
    lines = [line.strip() for line in text.splitlines() if line.strip() and not line.startswith(IGNORED_PREFIXES)]
    fatal = [line for line in lines if re.match(r"Fatal|Error", line)]
    ssh = [line for line in lines if line.startswith("subprocess ssh: ")]
    relevant = dict.fromkeys([*ssh[-1:], *(fatal or lines or ["no error output"])[-1:]])
    return "; ".join(re.sub(r"^Fatal: ", "", line) for line in relevant)[:300]


def _build_sftp_options(repository: str, key: str, state: str) -> list[str]:
    """Return the option that makes ssh use the deployment's key and known hosts, or [] for other backends."""
    found = re.match(
        r"sftp:(?://)?(?:(?P<user>[^@/:]+)@)?(?P<host>\[[^\]]+\]|[^:/]+)(?::(?P<port>\d+)(?=/))?", repository
    )
    if not found:
        return []
    known = os.path.join(state, "known_hosts")
    words = ["ssh", "-F", "none", "-o", "BatchMode=yes", "-o", f"UserKnownHostsFile={known}"]
    words += ["-o", "ServerAliveInterval=15", "-o", "ServerAliveCountMax=4", "-o", "ConnectTimeout=30"]
    words += ["-i", key, "-o", "IdentitiesOnly=yes"] if fs.exists(key) else []
    words += ["-p", found["port"]] if found["port"] and repository.startswith("sftp://") else []
    words += ["-l", found["user"]] if found["user"] else []
    return ["-o", f"sftp.command={shlex.join([*words, found['host'].strip('[]'), '-s', 'sftp'])}"]
