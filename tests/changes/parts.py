"""The parts of the stage `changes`, each of which provisions its own hosts. tests/run imports this module."""

from __future__ import annotations

from collections.abc import Sequence

# {"stack" or "stack:name": the batch or procedure that begins the part}. A part ends where the next one begins.
# None is the stack's first batch.
PARTS: dict[str, str | None] = {
    "standalone": None,
    "sentinel:edits": None,
    "sentinel:operations": "redis_mode-deleted-refused",
    "cluster": None,
    "citus:edits": None,
    "citus:operations": "citus_restart",
    "citus:restores": "restore_to_before_a_scale_out_and_undo",
}


def split_into_parts(stack: str, names: Sequence[str]) -> dict[str, Sequence[str]]:
    """Return the names of a stack's batches and procedures by part."""
    parts = [part for part in PARTS if part.partition(":")[0] == stack]
    starts = [names.index(PARTS[part] or names[0]) for part in parts]
    return {part: names[start:end] for part, start, end in zip(parts, starts, [*starts[1:], len(names)])}
