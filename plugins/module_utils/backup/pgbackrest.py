"""Run pgBackRest and translate its errors.

Secrets are in a configuration file that only postgres can read, never in arguments. Only features common to 2.45
(Debian 12) and 2.55 (Debian 13) are used.
"""

import json
import re
import subprocess

from ..host.findings import Finding
from .errors import BackupFailed, Damaged, NoRepository, NotReachable, OtherCluster

BINARY = "/usr/bin/pgbackrest"
# Timeout of read-only queries to the repository.
QUERY_TIMEOUT_SECONDS = 120
# Error codes are also exit codes (src/build/error/error.yaml in pgBackRest).
LOCKED = 50
# Stanza status in `info`: 0 OK, 1 missing stanza, 2 no backup. Higher values are repository errors.
NO_BACKUP = 2
KNOWN_ERRORS = (
    (
        r"'sftp' is not allowed",
        BackupFailed,
        "[BACKUP_SFTP_UNSUPPORTED] SFTP requires pgBackRest 2.46 or later; install a newer package",
    ),
    (
        # A single corrupt backup file would leave the stanza's info files readable.
        r"key/value found outside of section|unable to load info file[\s\S]*unable to flush",
        NotReachable,
        "[BACKUP_WRONG_PASSWORD] the repository password is wrong",
    ),
    (r"failed with 404", NotReachable, "[BACKUP_BUCKET_MISSING] the bucket does not exist"),
    (r"failed with 403|authentication failed", NotReachable, "[BACKUP_ACCESS_DENIED] the repository denied access"),
    (
        r"certificate|TLS error",
        NotReachable,
        "[BACKUP_CERTIFICATE_UNTRUSTED] the repository's certificate is not trusted",
    ),
    (
        r"unable to connect|unable to get address|timeout after \d+ms waiting|\[11[013]\]|init libssh2",
        NotReachable,
        "[BACKUP_REPOSITORY_UNREACHABLE] cannot reach the repository",
    ),
    (r"No space left|quota|failed with 507", BackupFailed, "[BACKUP_REPOSITORY_FULL] the repository is full"),
    (
        r"do not match (the database|stanza version)",
        OtherCluster,
        "[BACKUP_STANZA_MISMATCH] the stanza contains backups of a different database cluster",
    ),
    (
        r"checksum|unable to flush|cipher header missing|(threw|lz4|zst|bz2) error|unexpected eof|invalid JSON"
        r"|protocol: unable to open missing",
        Damaged,
        "[BACKUP_REPOSITORY_CORRUPT] the repository is corrupt",
    ),
)


class Failure(BackupFailed):
    """An unclassified pgBackRest error. `code` is the exit code."""

    code = 0


class PgBackRest:
    """A pgBackRest client for one configuration file and stanza."""

    def __init__(self, config, stanza):
        self.config, self.stanza = config, stanza

    def call(self, command, *options, seconds=None, stanza=True):
        """Run a pgBackRest command with a timeout of `seconds`, and return its output. Raises BackupFailed."""
        words = [BINARY, f"--config={self.config}", *([f"--stanza={self.stanza}"] if stanza else [])]
        words += ["--log-level-console=off", "--log-level-stderr=error", *options, command]
        try:
            done = subprocess.run(
                words, stdin=subprocess.DEVNULL, capture_output=True, timeout=seconds, check=False, cwd="/"
            )
        except subprocess.TimeoutExpired as error:
            raise NotReachable(
                Finding("BACKUP_REPOSITORY_TIMEOUT", f"the repository did not respond within {seconds} s")
            ) from error
        if done.returncode:
            raise classify_error(done.stderr.decode("utf-8", "replace"), command, done.returncode)
        return done.stdout.decode("utf-8", "replace")

    def info(self):
        """Run `pgbackrest info` and return the backups and WAL archives of each stanza.

        The result is {stanza: {backup: [...], archive: [...]}}, oldest backup first.
        """
        # pgBackRest copies undecryptable bytes into its JSON without escaping them.
        stanzas = json.loads(
            self.call("info", "--output=json", seconds=QUERY_TIMEOUT_SECONDS, stanza=False) or "[]", strict=False
        )
        found = {each["name"]: each for each in stanzas}
        broken = {name: each for name, each in found.items() if each["status"]["code"] > NO_BACKUP}
        # If other stanzas are readable, an unreadable one belongs to another cluster or is being created.
        if self.stanza in broken or (broken and len(broken) == len(found)):
            each = broken.get(self.stanza) or next(iter(broken.values()))
            texts = [repo["status"]["message"] for repo in each["repo"] if repo["status"]["code"]]
            raise classify_error("; ".join(texts) or each["status"]["message"], "info", each["status"]["code"])
        return {name: each for name, each in found.items() if name not in broken}


def classify_error(text, command, code=0):
    """Return the exception for pgBackRest's error output, with an explanation if the error is known."""
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    first = next((line for line in lines if "ERROR" in line), (lines or ["no error output"])[0])
    # Cut off binary data, which an undecryptable repository produces.
    detail = re.sub(r"^ERROR: ", "", re.sub(r"[^\x20-\x7e]+.*", "...", first))[:300]
    # Ignore quoted host names and paths, and the HTTP headers after "***". They could match any pattern.
    searchable = re.sub(r"'[^'\n]*'", _redact_quoted_name, text.split("\n*** ")[0])
    if command == "restore" and "No space left" in searchable:
        return BackupFailed(f"[RESTORE_DISK_FULL] this node's disk is full (pgbackrest {command}: {detail})")
    for pattern, kind, meaning in KNOWN_ERRORS:
        if re.search(pattern, searchable, re.IGNORECASE):
            return kind(f"{meaning} (pgbackrest {command}: {detail})")
    if re.search("unable to load info file", text):
        return NoRepository(
            "[BACKUP_STANZA_MISSING] the backup repository has no pgBackRest stanza for this node (pgbackrest "
            f"{command}: {detail})"
        )
    found = Failure(f"[BACKUP_PGBACKREST_FAILED] pgbackrest {command}: {detail}")
    found.code = code
    return found


def _redact_quoted_name(found):
    return found[0] if found[0] == "'sftp'" else "''"
