"""The effect of changing each variable, as its entry in the role's argument spec promises it."""

from __future__ import annotations

import dataclasses
import enum
import functools
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]


class Effect(enum.Enum):
    """The value is the start of the last paragraph of a variable's description."""

    LIVE = "B(On change:) live."
    RESTART = "B(On change:) restart."
    PER_SETTING = "B(On change:) live or restart, per setting."
    OPERATION = "B(On change:) needs C(cistern.core."
    CONFIRMATION = "B(On change:) needs the confirmation "
    FIXED = "B(On change:) fixed after creation."
    ARGUMENT = "B(Operation argument:) applies to one run."

    @property
    def is_refused(self) -> bool:
        """Whether a routine run refuses the change."""
        return self in (Effect.OPERATION, Effect.CONFIRMATION, Effect.FIXED)


@dataclasses.dataclass(frozen=True)
class Promise:
    """`effect` is None if the description has no entry."""

    variable: str
    role: str
    effect: Effect | None
    default: object


@functools.cache
def read_promises() -> list[Promise]:
    """Return a promise for each option of each role's entry points."""
    promises = []
    for path in sorted(ROOT.glob("roles/*/meta/argument_specs.yml")):
        for entry_point in yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)["argument_specs"].values():
            for name, option in entry_point.get("options", {}).items():
                effect = next((each for each in Effect if option["description"][-1].startswith(each.value)), None)
                promises.append(Promise(name, path.parents[1].name, effect, option.get("default")))
    return promises


def get_promise(variable: str) -> Promise:
    return next(promise for promise in read_promises() if promise.variable == variable)
