"""The state files of the pre-start data check (start guard), named DIRECTORY/<unit>.<kind>.

json       the deployment's members, written by the role
override   applies to the next start only; empty if an operator created it, otherwise one of the requests below
stopped    the data files as the server left them; missing after a power failure
temporary  the path of a downloaded RDB file to delete once a server without persistence has loaded it
report     the messages of the last start
blocked    why the last start was blocked, as JSON for the doctor
"""

from __future__ import annotations

import contextlib
import json
import os
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Literal

from ...host import fs, records
from .. import data_files
from ..data_files import Settings
from ..data_sets import Origin

DIRECTORY = "/var/lib/cistern-start-guard"
OVERRIDE = ""
# Requests from a playbook run, which has already compared the members: a restart behind the health gate, a start,
# a start that needs a replica's data, and a start whose data loss the operator has confirmed.
RESTART, START, RECOVER, CONFIRMED = "restart", "start", "recover", "confirmed"
# A forgotten override must not disable the guard at a later crash.
OVERRIDE_LIFETIME_SECONDS = 600
# An RDB file that is this recent at a clean exit was written by the shutdown.
SHUTDOWN_SAVE_SECONDS = 30


Kind = Literal["json", "override", "stopped", "temporary", "report", "blocked"]
# {file name: (size, mtime)}
Fingerprints = dict[str, tuple[int, float]]


@dataclass(frozen=True)
class Job:
    """The content of the `json` file."""

    conf: str
    host: str
    mode: str
    # See timeouts.select().
    timeout: int
    # {host: endpoints}. During a TLS migration, a member may listen on either of two ports.
    members: dict[str, list[str]]


@dataclass(frozen=True)
class Shutdown:
    """The content of the `stopped` file. `complete` is whether the data files include the server's last write."""

    files: Fingerprints
    complete: bool
    # Whether this primary of a store left running members behind, one of which Sentinel may have promoted.
    may_be_replaced: bool = False


@dataclass(frozen=True)
class BlockedStart:
    """The content of the `blocked` file. `waits_for` are the hosts that must respond before the server can start."""

    message: str
    waits_for: list[str] = field(default_factory=list)


def get_state_file_path(unit: str, kind: Kind) -> str:
    return os.path.join(DIRECTORY, f"{unit}.{kind}")


def read_state_file(unit: str, kind: Kind) -> str | None:
    try:
        with fs.open(get_state_file_path(unit, kind), encoding="utf-8") as file:
            return file.read()
    except FileNotFoundError:
        return None


def write_state_file(unit: str, kind: Kind, text: str) -> None:
    fs.write_text(get_state_file_path(unit, kind), text)


def remove_state_file(unit: str, kind: Kind) -> None:
    fs.unlink(get_state_file_path(unit, kind), missing_ok=True)


def read_job(unit: str) -> Job:
    _comment, _newline, text = (read_state_file(unit, "json") or "").partition("\n")
    return records.load(Job, json.loads(text))


def read_blocked_start(unit: str) -> BlockedStart | None:
    """Return the reason why the guard blocked the last start, or None if it did not."""
    text = read_state_file(unit, "blocked")
    return records.load(BlockedStart, json.loads(text)) if text else None


def consume_start_override_file(unit: str) -> str | None:
    """Read and delete the override file, with which an operator or a playbook controls the next pre-start check.

    Return its content: "" if an operator created it, or a playbook's instruction such as "restart". Return None if the
    file is missing or has expired.
    """
    try:
        stat = fs.stat(get_state_file_path(unit, "override"))
    except FileNotFoundError:
        return None
    # With a restrictive umask, the operator's empty file is not readable.
    request = read_state_file(unit, "override") if stat.st_size else OVERRIDE
    remove_state_file(unit, "override")
    return request.strip() if request is not None and time.time() - stat.st_mtime < OVERRIDE_LIFETIME_SECONDS else None


@contextlib.contextmanager
def provide_start_override_file(unit: str, request: str) -> Iterator[None]:
    """Write the override file that instructs the pre-start check of a Redis unit, and delete it after the block."""
    remove_state_file(unit, "report")
    if fs.exists(get_state_file_path(unit, "json")):
        write_state_file(unit, "override", request)
    try:
        yield
    finally:
        remove_state_file(unit, "override")


def record_data_files_at_shutdown(unit: str, settings: Settings, is_clean: bool, may_be_replaced: bool = False) -> None:
    files = _fingerprint_data_files(settings)
    has_saved = is_clean and all(time.time() - modified < SHUTDOWN_SAVE_SECONDS for _size, modified in files.values())
    is_complete = bool(files) and (settings.get("appendonly") == "yes" or has_saved)
    write_state_file(unit, "stopped", json.dumps(records.dump(Shutdown(files, is_complete, may_be_replaced))))


def read_shutdown(unit: str) -> Shutdown | None:
    try:
        return records.load(Shutdown, json.loads(read_state_file(unit, "stopped") or ""))
    except ValueError:
        return None


def compare_data_files_with_last_shutdown(unit: str, settings: Settings) -> Origin:
    """Determine whether the RDB and AOF files are still as Redis left them when it last stopped.

    Return one of:

    * "complete": they are unchanged and include the server's last write.
    * "replaced": they have changed since the server stopped.
    * "unknown": the stop was not recorded, or the files may lack the last writes.
    """
    if not (record := read_shutdown(unit)):
        return "unknown"
    if record.files != _fingerprint_data_files(settings):
        return "replaced"
    return "complete" if record.complete else "unknown"


def _fingerprint_data_files(settings: Settings) -> Fingerprints:
    rdb, aof = data_files.list_files(settings)
    loaded = aof if settings.get("appendonly") == "yes" else rdb
    return {os.path.basename(path): (stat.st_size, stat.st_mtime) for path, stat in loaded.items()}
