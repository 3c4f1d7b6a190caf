"""pgBackRest, as the programs of a backup run it: its answers, and what its complaints mean.

Its settings lie in a file that the system user postgres alone reads, with the secrets of the repository: none is in an
argument. Debian 12 has 2.45, Debian 13 has 2.55: what differs between them is not used.
"""

import json
import re
import subprocess

from .errors import BackupFailed, Damaged, NoRepository, NotReachable, OtherCluster

BINARY = "/usr/bin/pgbackrest"
# Nobody waits longer for a look at a repository that is away.
LOOK_SECONDS = 120
# The code of an error is the exit code (src/build/error/error.yaml of pgBackRest).
LOCKED = 50
# What info says of a stanza: 0 ok, 1 no such stanza, 2 no backup in it; more is an error of the repository.
NO_BACKUP = 2
MEANINGS = (
    (
        r"'sftp' is not allowed",
        BackupFailed,
        "[BACKUP_SFTP_UNSUPPORTED] this pgBackRest knows no SFTP, which came with 2.46: take a newer package",
    ),
    (
        # where one file is damaged, those of the stanza are understood
        r"key/value found outside of section|unable to load info file[\s\S]*unable to flush",
        NotReachable,
        "[BACKUP_WRONG_PASSWORD] the repository does not take this password",
    ),
    (r"failed with 404", NotReachable, "[BACKUP_BUCKET_MISSING] the bucket is not there"),
    (r"failed with 403|authentication failed", NotReachable, "[BACKUP_ACCESS_DENIED] the repository refuses it"),
    (
        r"certificate|TLS error",
        NotReachable,
        "[BACKUP_CERTIFICATE_UNTRUSTED] the certificate of the repository is not trusted",
    ),
    (
        r"unable to connect|unable to get address|timeout after \d+ms waiting|\[11[013]\]|init libssh2",
        NotReachable,
        "[BACKUP_REPOSITORY_UNREACHABLE] the repository does not answer",
    ),
    (r"No space left|quota|failed with 507", BackupFailed, "[BACKUP_REPOSITORY_FULL] the repository is full"),
    (
        r"do not match (the database|stanza version)",
        OtherCluster,
        "[BACKUP_STANZA_MISMATCH] the repository has backups of another database cluster by this name",
    ),
    (
        r"checksum|unable to flush|cipher header missing|(threw|lz4|zst|bz2) error|unexpected eof|invalid JSON"
        r"|protocol: unable to open missing",
        Damaged,
        "[BACKUP_REPOSITORY_CORRUPT] the repository is damaged",
    ),
)


class Failure(BackupFailed):
    """What pgBackRest ended with; `code` is its own."""

    code = 0


class PgBackRest:
    """pgBackRest with one file of settings and one stanza."""

    def __init__(self, config, stanza):
        self.config, self.stanza = config, stanza

    def call(self, command, *options, seconds=None, stanza=True):
        """Run a command and return what it printed; raises BackupFailed with one sentence where it fails."""
        words = [BINARY, f"--config={self.config}", *([f"--stanza={self.stanza}"] if stanza else [])]
        words += ["--log-level-console=off", "--log-level-stderr=error", *options, command]
        try:
            done = subprocess.run(
                words, stdin=subprocess.DEVNULL, capture_output=True, timeout=seconds, check=False, cwd="/"
            )
        except subprocess.TimeoutExpired as error:
            raise NotReachable(
                f"[BACKUP_REPOSITORY_TIMEOUT] the repository does not answer within {seconds} s"
            ) from error
        if done.returncode:
            raise failure(done.stderr.decode("utf-8", "replace"), command, done.returncode)
        return done.stdout.decode("utf-8", "replace")

    def info(self):
        """Return {stanza: {backup: [...], archive: [...]}} of the repository, as `info` tells it; the oldest first."""
        # what it does not understand it shows as it is
        shown = json.loads(self.call("info", "--output=json", seconds=LOOK_SECONDS, stanza=False) or "[]", strict=False)
        found = {each["name"]: each for each in shown}
        broken = {name: each for name, each in found.items() if each["status"]["code"] > NO_BACKUP}
        # where others can be read, one that cannot is somebody else's, or is only just made
        if self.stanza in broken or (broken and len(broken) == len(found)):
            each = broken.get(self.stanza) or next(iter(broken.values()))
            texts = [repo["status"]["message"] for repo in each["repo"] if repo["status"]["code"]]
            raise failure("; ".join(texts) or each["status"]["message"], "info", each["status"]["code"])
        return {name: each for name, each in found.items() if name not in broken}


def failure(text, command, code=0):
    """Return the exception for a complaint of pgBackRest; what it means where that is known, and its own words."""
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    first = next((line for line in lines if "ERROR" in line), (lines or ["it says nothing"])[0])
    # a repository that is not understood is shown as it is, and nobody can read that
    complaint = re.sub(r"^ERROR: ", "", re.sub(r"[^\x20-\x7e]+.*", "...", first))[:300]
    # names of hosts and paths are in quotes, and headers below stars: they may have any word
    words = re.sub(r"'[^'\n]*'", _without_name, text.split("\n*** ")[0])
    if command == "restore" and "No space left" in words:
        return BackupFailed(f"[RESTORE_DISK_FULL] the disk of this node is full (pgbackrest {command}: {complaint})")
    for pattern, kind, meaning in MEANINGS:
        if re.search(pattern, words, re.IGNORECASE):
            return kind(f"{meaning} (pgbackrest {command}: {complaint})")
    if re.search("unable to load info file", text):
        return NoRepository(f"[BACKUP_STANZA_MISSING] there is no stanza (pgbackrest {command}: {complaint})")
    found = Failure(f"[BACKUP_PGBACKREST_FAILED] pgbackrest {command}: {complaint}")
    found.code = code
    return found


def _without_name(found):
    return found[0] if found[0] == "'sftp'" else "''"
