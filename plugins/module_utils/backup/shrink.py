"""Detect a sharp drop in data size between backups, so that the last backup before a data loss is not expired."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Mapping, Sequence
from typing import Protocol, TypeVar

from ..host.programs import SizeDrop

# Smaller amounts halve too often by chance.
SIGNIFICANT = {"keys": 100, "bytes": 1 << 20}
# Protection continues this long after the last shrunk backup, because new data can mask a loss.
GRACE_SECONDS = 7 * 86400


class Comparable(Protocol):
    """A backup or restore point."""

    @property
    def at(self) -> float:
        """The Unix time of its creation."""

    @property
    def accepted(self) -> bool:
        """Whether the operator has confirmed that this backup's smaller size is intended."""


B = TypeVar("B", bound=Comparable)


def find_size_drop(before: Mapping[str, int], after: Mapping[str, int]) -> SizeDrop | None:
    """Compare two backups' key counts and sizes, and return the first value that fell by more than half, or None.

    Both arguments are {measure: amount}, such as {"keys": 900, "keys in database 0": 500}. Measures that only one
    backup has are ignored. Amounts that were small to begin with are ignored too, unless they are a total, such as
    "keys", and fell by at least 90%.
    """
    for measure, old in before.items():
        new = after.get(measure, old)
        is_emptied = measure in SIGNIFICANT and new * 10 <= old
        if new * 2 < old and (old >= SIGNIFICANT[measure.split()[0]] or is_emptied):
            return SizeDrop(measure, old, new)
    return None


def find_backups_after_size_drop(
    backups: Sequence[B],
    compare: Callable[[B, B], SizeDrop | None],
    get_name: Callable[[B], str],
    window_seconds: float = 0,
) -> tuple[dict[str, SizeDrop], set[str]]:
    """Detect backups that are much smaller than an earlier one, and choose the backups to keep for recovery.

    `backups` are sorted newest first. `compare(older, newer)` returns None unless the newer backup is much smaller.
    A backup is compared with the previous one, and with all that are less than `window_seconds` older.

    Return ({name of a small backup: its drop}, names to keep). The last large backup and the first and last small ones
    are kept until a week after the last small one. Once the operator accepts a small backup as intended, later backups
    are no longer compared with the ones before it.
    """
    shrunk: dict[str, SizeDrop] = {}
    candidates: list[B] = []
    recent: list[B] = []
    followers: dict[str, list[B]] = {}
    for backup in reversed(backups):
        larger = []
        if backup.accepted:
            candidates = []
            recent = []
        recent = [each for each in recent if 0 <= backup.at - each.at < window_seconds]
        if not any(compare(older, backup) for older in candidates):
            candidates = [older for older in recent if compare(older, backup)][-1:]
        recent.append(backup)
        for older in candidates:
            drop = compare(older, backup)
            if drop:
                larger.append(older)
                shrunk[get_name(backup)] = dataclasses.replace(drop, earlier=get_name(older))
                followers.setdefault(get_name(older), []).append(backup)
        candidates = [*larger, backup]
    protected = set()
    for name, later in followers.items():
        if backups[0].at - later[-1].at < GRACE_SECONDS:
            protected |= {name, get_name(later[0]), get_name(later[-1])}
    return shrunk, protected


def compute_remaining_data_ratio(drop: SizeDrop | None) -> float:
    """Return the size of a shrunken backup as a fraction of the earlier backup's size, or 1 if it did not shrink."""
    return drop.after / drop.before if drop else 1
