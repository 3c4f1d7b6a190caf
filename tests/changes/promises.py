"""The effect of changing each variable, as its entry in the role's argument spec promises it."""

from __future__ import annotations

import dataclasses
import enum
import functools
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


class Promise(enum.Enum):
    """The value is the start of the last paragraph of a variable's description."""

    LIVE = "B(On change:) live."
    RESTART = "B(On change:) restart."
    PER_SETTING = "B(On change:) live or restart, per setting."
    OPERATION = "B(On change:) needs C(cistern.core."
    CONFIRMATION = "B(On change:) needs the confirmation "
    FIXED = "B(On change:) fixed after creation."
    ARGUMENT = "B(Operation argument:) applies to one run."


@dataclasses.dataclass(frozen=True)
class Entry:
    """`promise` is None if the description makes none."""

    variable: str
    role: str
    promise: Promise | None
    default: object


@functools.cache
def read_entries() -> list[Entry]:
    """Return an entry for each option of each role's entry points."""
    entries = []
    for path in sorted(ROOT.glob("roles/*/meta/argument_specs.yml")):
        for entry_point in yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)["argument_specs"].values():
            for name, option in entry_point.get("options", {}).items():
                promise = next((each for each in Promise if option["description"][-1].startswith(each.value)), None)
                entries.append(Entry(name, path.parents[1].name, promise, option.get("default")))
    return entries


def get_entry(variable: str) -> Entry:
    return next(entry for entry in read_entries() if entry.variable == variable)
