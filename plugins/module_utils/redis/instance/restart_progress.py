"""The record of a restart after which replication did not catch up. A rerun resumes that restart."""

from __future__ import annotations

import os

from ...host import fs, systemd


def _get_path(unit: str) -> str:
    return os.path.join(systemd.RUNTIME_DIRECTORY, f"{unit}.unsynchronized")


def record_sync_timeout(unit: str) -> None:
    fs.makedirs(systemd.RUNTIME_DIRECTORY)
    fs.write_text(_get_path(unit), "")


def has_sync_timeout(unit: str, since: float) -> bool:
    """Whether a timeout was recorded after the Unix time `since`."""
    path = _get_path(unit)
    return fs.exists(path) and fs.stat(path).st_mtime > since


def clear_sync_timeout(unit: str) -> None:
    fs.unlink(_get_path(unit), missing_ok=True)
