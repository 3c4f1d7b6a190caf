"""restic, as the programs of a backup run it: its repository, its answers, and what its complaints mean.

Secrets go to it by files and by its environment, which no other user can read, and never by its arguments. Debian 12
has 0.14, Debian 13 has 0.18: what differs between them is not used.
"""

import json
import os
import re
import shlex
import subprocess
import time
import typing

from .errors import BackupFailed, Damaged, Locked, NoRepository, NotReachable

BINARY = "/usr/bin/restic"
# A store that is away is tried again by restic for 15 minutes; nobody waits so long for a look at it.
LOOK_SECONDS = 120
LOCK_AGAIN_SECONDS = 2
# What restic says (0.14 and 0.18, of every backend) and what that means. It asks "Is there a repository?" of any error.
ABSENT = re.compile(
    r"unable to open config file.*(does not exist|no such file|not found|NoSuchBucket|\(404\))", re.IGNORECASE
)
# 0.18 asks for a bucket that is not there for 15 minutes; it makes none before.
NO_BUCKET = re.compile(r"bucket does not exist|NoSuchBucket", re.IGNORECASE)
AWAY = re.compile(
    r"dial tcp|connection refused|connection reset|no such host|timed? ?out|ssh: |subprocess ssh", re.IGNORECASE
)
MEANINGS = (
    (
        r"wrong password or no key found",
        NotReachable,
        "[BACKUP_WRONG_PASSWORD] the repository does not take this password",
    ),
    (r"already locked", Locked, "[BACKUP_REPOSITORY_LOCKED] the repository is locked by another run"),
    (r"no space left|disk quota|507 Insufficient", BackupFailed, "[BACKUP_REPOSITORY_FULL] the repository is full"),
    # OpenSSH says no more where a disk is full
    (r"SSH_FX_FAILURE", BackupFailed, "[BACKUP_SFTP_WRITE_FAILED] the store does not take it, its disk may be full"),
    (
        r"read-only file system|permission denied|403 Forbidden|Access Denied",
        NotReachable,
        "[BACKUP_ACCESS_DENIED] the repository refuses it",
    ),
    (r"no snapshot found|no matching ID", BackupFailed, "[BACKUP_NOT_FOUND] there is no such snapshot"),
    (
        r"ciphertext verification failed|invalid data returned|does not match|hash mismatch|contains (\d+ )?errors",
        Damaged,
        "[BACKUP_REPOSITORY_CORRUPT] the repository is damaged",
    ),
)
OWNER = re.compile(r": lchown \S+: invalid argument$")
# What stands beside the reason.
ASIDE = ("Is there a repository", "lock was created at", "storage ID", "the `unlock` command")


class Restic:
    """restic with one repository. `where` is {repository, environment, known_hosts}, `credentials` a folder."""

    def __init__(self, where, credentials, state):
        self.repository = where["repository"]
        # seconds to wait for another run that has it to itself, where several use it at one time
        self.patience = 0
        self._environment = {
            "PATH": os.environ.get("PATH", "/usr/bin:/bin"),
            "TMPDIR": state,
            # times are given and told without a zone: that of a host has an hour twice in autumn
            "TZ": "UTC",
            "RESTIC_REPOSITORY": self.repository,
            "RESTIC_PASSWORD_FILE": os.path.join(credentials, "repository.password"),
            "RESTIC_CACHE_DIR": os.path.join(state, "cache"),
            **where["environment"],
        }
        self._options = _sftp(self.repository, os.path.join(credentials, "ssh.key"), where, state)

    def call(self, *words, seconds=None, cwd=None):
        """Run restic and return what it printed; raises BackupFailed with one sentence where it fails."""
        until = time.monotonic() + self.patience
        while True:
            try:
                return self._call(words, seconds, cwd)
            except Locked:
                if time.monotonic() > until:
                    raise
                time.sleep(LOCK_AGAIN_SECONDS)

    def _call(self, words, seconds, cwd):
        try:
            done = subprocess.run(
                [BINARY, *self._options, *words],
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
            why = _complaint(_plain(error.stderr or ""))
            if NO_BUCKET.search(why):
                raise NotReachable(
                    "[BACKUP_BUCKET_MISSING] the bucket is not there; make it, "
                    f"then run playbooks/redis_backup.yml ({why})"
                ) from error
            raise NotReachable(
                f"[BACKUP_REPOSITORY_TIMEOUT] the repository does not answer within {seconds} s ({why})"
            ) from error
        if done.returncode and not (words[0] == "restore" and _owners_alone(done.stderr)):
            raise _failure(done.stderr, words[0])
        return done.stdout

    def objects(self, *words, **options):
        """Return what restic prints with --json: its lines, each an object."""
        return [json.loads(line) for line in self.call(*words, "--json", **options).splitlines() if line.strip()]

    def is_there(self, seconds=LOOK_SECONDS):
        """Whether there is a repository, which takes the password; raises NotReachable where nobody can tell."""
        try:
            self.call("cat", "config", seconds=seconds)
        except NoRepository:
            return False
        return True

    def make(self):
        """Make the repository; return False where there is one."""
        try:
            self.call("init", seconds=LOOK_SECONDS)
        except BackupFailed as error:
            if "already exists" in str(error) or "already initialized" in str(error):
                return False
            raise
        return True

    def snapshots(self, series):
        """Return the snapshots of a series of backups."""
        [found] = self.objects("snapshots", "--host", series, "--tag", "redis", seconds=LOOK_SECONDS) or [[]]
        return found or []


def _owners_alone(text):
    """Whether all that a restore complains of is that files cannot be given to whom another host had them belong to.

    The sandbox of the unit knows no such number. All of the data is there; what restic tells of less is an error.
    """
    found = re.findall(r"^ignoring error for .*$", text, re.MULTILINE)
    count = re.search(r"^Fatal: There were (\d+) errors$", text, re.MULTILINE)
    return count is not None and int(count[1]) == len(found) and all(OWNER.search(line) for line in found)


def _failure(text, verb):
    """Return the exception for a complaint of restic; what it means where that is known, and its own words."""
    text = _plain(text)
    complaint = _complaint(text)
    if ABSENT.search(text) and not AWAY.search(text):
        return NoRepository(f"[BACKUP_REPOSITORY_MISSING] there is no repository (restic {verb}: {complaint})")
    for pattern, kind, meaning in MEANINGS:
        if re.search(pattern, text, re.IGNORECASE):
            return kind(f"{meaning} (restic {verb}: {complaint})")
    if AWAY.search(text) or "unable to open" in text:
        return NotReachable(f"[BACKUP_REPOSITORY_UNREACHABLE] restic {verb}: {complaint}")
    return BackupFailed(f"[BACKUP_RESTIC_FAILED] restic {verb}: {complaint}")


def _plain(text):
    """Return what restic complains of as lines: 0.18 puts them into objects where --json is asked for."""
    text = text.decode("utf-8", "replace") if isinstance(text, bytes) else text
    return re.sub(
        r'^{.*?"message":("(?:[^"\\]|\\.)*").*$', lambda found: json.loads(found[1]), text, flags=re.MULTILINE
    )


def _complaint(text):
    """Return the lines of a complaint that matter: the last one of restic, and that of ssh, which has the reason."""
    lines = [line.strip() for line in text.splitlines() if line.strip() and not line.startswith(ASIDE)]
    fatal = [line for line in lines if re.match(r"Fatal|Error", line)]
    ssh = [line for line in lines if line.startswith("subprocess ssh: ")]
    matter = dict.fromkeys([*ssh[-1:], *(fatal or lines or ["it says nothing"])[-1:]])
    return "; ".join(re.sub(r"^Fatal: ", "", line) for line in matter)[:300]


def _sftp(repository, key, where, state):
    """Return the option that has ssh use the key of the deployment and its known hosts, [] for another carrier."""
    if not repository.startswith("sftp:"):
        return []
    found: typing.Any = re.match(
        r"sftp:(?://)?(?:(?P<user>[^@/:]+)@)?(?P<host>\[[^\]]+\]|[^:/]+)(?::(?P<port>\d+)(?=/))?", repository
    )
    known = os.path.join(state, "known_hosts")
    words = ["ssh", "-F", "none", "-o", "BatchMode=yes", "-o", f"UserKnownHostsFile={known}"]
    words += ["-o", "ServerAliveInterval=15", "-o", "ServerAliveCountMax=4", "-o", "ConnectTimeout=30"]
    words += ["-i", key, "-o", "IdentitiesOnly=yes"] if os.path.exists(key) else []
    words += ["-p", found["port"]] if found["port"] and repository.startswith("sftp://") else []
    words += ["-l", found["user"]] if found["user"] else []
    return ["-o", f"sftp.command={shlex.join([*words, found['host'].strip('[]'), '-s', 'sftp'])}"]
