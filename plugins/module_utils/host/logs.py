"""Read command output and log excerpts."""

from __future__ import annotations

import os
import re
import subprocess

from . import fs, secrets

SECONDS = 5
LINES = 8
# Patroni logs these in every cycle (patroni/ha.py). The pattern is for Python and for `grep -E`.
IDLE_LINE = "INFO: (no action|Lock owner)"
# The number of a journal's last lines in which to look for other lines.
JOURNAL_LINES = 5000


def read_command_output(*words: str, seconds: float = SECONDS, text: str = "") -> str:
    """Return a command's standard output, or "" if it cannot be started or times out. `text` is its input."""
    try:
        done = subprocess.run(
            words,
            input=text,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
            timeout=seconds,
            env={**os.environ, "LC_ALL": "C"},
        )
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return done.stdout


def read_journal(unit: str, lines: int, seconds: float = SECONDS) -> str:
    """Return the last lines of a unit's journal, without those that report no event."""
    command = ["journalctl", "--no-pager", "--output=cat", f"--lines={JOURNAL_LINES}", f"--unit={unit}"]
    found = read_command_output(*command, seconds=seconds).splitlines()
    return "\n".join([line for line in found if not re.search(IDLE_LINE, line)][-lines:])


def read_file_tail(path: str, size: int = 4096, user: str | None = None) -> str:
    """Return the last `size` bytes of a file as text, or "" if it is unsafe or unreadable (for `user`, if given)."""
    try:
        with fs.as_user(user), fs.open(path, "rb") as file:
            file.seek(0, os.SEEK_END)
            file.seek(max(0, file.tell() - size))
            return file.read().decode(errors="replace")
    except (OSError, ValueError, fs.UnsafePath):
        return ""


def extract_last_lines(text: str) -> list[str]:
    """Return the last non-blank lines, truncated and with secrets masked."""
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return [secrets.mask_log_line(line)[:300] for line in lines[-LINES:]]
