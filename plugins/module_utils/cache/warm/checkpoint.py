"""Save the progress of cache warming in a file, so that an interrupted run can resume where it stopped."""

from __future__ import annotations

import dataclasses
import json
import os
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import TypeVar

from ...host import fs, records
from .sources import Position

T = TypeVar("T")


def write_record(path: str, record: object, mode: int = 0o644) -> None:
    """Atomically replace a file with JSON."""
    write_text(path, json.dumps(records.dump(record)), mode)


def write_text(path: str, text: str, mode: int = 0o644) -> None:
    """Atomically replace a file with text.

    If root writes a file that is not world-readable, the file gets the same owner as its directory, so that the cache
    warming services can read it.
    """
    owner = None
    if not mode & 0o004 and os.geteuid() == 0:
        directory = fs.stat(os.path.dirname(path))
        owner = (directory.st_uid, directory.st_gid)
    fs.write_text(path, text, mode, owner=owner)


def read_record(path: str, record_type: type[T]) -> T | None:
    """Return the content of a JSON file, or None if it is missing or invalid."""
    try:
        with fs.open(path, encoding="utf-8") as file:
            return records.load(record_type, json.load(file))
    except (OSError, ValueError):
        return None


@dataclass(frozen=True)
class Progress:
    """How far an interrupted run has read the source of one family."""

    # The source's digest and the server's run ID.
    source: str
    server: str
    # The Unix time at which the first key was written.
    began: float
    # The first few keys.
    first: list[str]
    position: Position


class Checkpoint:
    """Stores how far cache warming has read each data source, so that an interrupted run can resume there.

    A saved position is discarded if the source has changed, if warmed keys may have expired, or if Redis has restarted
    and may have lost them. `server` is the Redis run ID.
    """

    def __init__(self, path: str, server: str = "", now: Callable[[], float] = time.time) -> None:
        self._path, self.server, self._now = path, server, now
        self._began: dict[str, float] = {}

    def get_resume_position(self, name: str, digest: str, shortest: float) -> Position | None:
        """Return the position in the data source at which cache warming resumes, or None to start from the beginning.

        `shortest` is the shortest TTL of the warmed keys, in seconds. If warming began longer ago than that, keys may
        have expired, so the result is None.
        """
        saved = self._select_if_valid(self._read().get(name), digest)
        return saved.position if saved and self._now() - saved.began <= shortest else None

    def get_first_warmed_keys(self, name: str) -> list[str]:
        """Return the names of the first few keys that an interrupted cache warming wrote for the key family `name`.

        The caller checks that these keys still exist in Redis before it resumes warming.
        """
        saved = self._read().get(name)
        return saved.first if saved else []

    def reset_progress_of_key_family(self, name: str) -> None:
        """Start warming a key family from the beginning: discard its saved position and record the start time.

        The start time is later used to determine whether warmed keys may have expired.
        """
        self.discard_resume_position(name)
        self._began[name] = self._now()

    def save_resume_position(self, name: str, digest: str, position: Position, first: Iterable[str] = ()) -> None:
        families = self._read()
        if saved := self._select_if_valid(families.get(name), digest):
            families[name] = dataclasses.replace(saved, position=position)
        else:
            families[name] = Progress(digest, self.server, self._began.get(name) or self._now(), list(first), position)
        self._write(families)

    def discard_resume_position(self, name: str) -> None:
        families = self._read()
        if families.pop(name, None):
            self._write(families)

    def _select_if_valid(self, saved: Progress | None, digest: str) -> Progress | None:
        return saved if saved and (saved.source, saved.server) == (digest, self.server) else None

    def _read(self) -> dict[str, Progress]:
        return read_record(self._path, dict[str, Progress]) or {}

    def _write(self, families: dict[str, Progress]) -> None:
        # Key names can be secret, for example session IDs.
        write_record(self._path, families, mode=0o600)
