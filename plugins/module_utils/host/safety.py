"""Refuse planned changes that endanger data, unless the operator has confirmed them with `cistern_confirm`.

This check (the data-safety guard) runs before the first step of every plan. Each planner classifies all of its step
types in a table, `STEP_HAZARDS`. A Hazard describes what a step type can do. A Risk describes what one step would do to
the observed data, and names the host, deployment or database that the operator must confirm.
"""

import enum
import typing

from .errors import LosesData
from .quoting import format_extra_variable

# Module option that receives `cistern_confirm`. Ansible splits a comma-separated string into a list.
CONFIRM_OPTION = {"confirm": {"type": "list", "elements": "str", "default": []}}


class Effect(enum.Flag):
    NONE = 0
    DESTROYS_DATA = enum.auto()
    REDUCES_DURABILITY = enum.auto()
    BLOCKS_WRITES = enum.auto()


class Risk(typing.NamedTuple):
    """The damage that one planned step would do to existing data, and the safe alternative.

    `loss` is a coded sentence that quantifies the damage; `alternative` is a sentence with the safe remedy.
    `target` is the host, deployment or database name that confirms the risk. None means that confirmation cannot help.
    """

    loss: str
    alternative: str
    target: typing.Optional[str] = None

    def __str__(self):
        text = f"{self.loss} {self.alternative}"
        if self.target:
            text += f" To proceed anyway, rerun with {format_extra_variable('cistern_confirm', self.target)}"
        return text


class Hazard(typing.NamedTuple):
    """Declares whether a type of step can destroy data, reduce durability or block writes.

    A hazard with effects has `assess`, `safeguard` or both. `assess(step, want, have)` is pure and yields the step's
    risks. `safeguard` states why the step needs no assessment, for example because the server ends a write pause after
    a timeout.
    """

    effects: Effect
    assess: typing.Optional[typing.Callable[..., typing.Iterable[Risk]]] = None
    safeguard: str = ""


HARMLESS = Hazard(Effect.NONE)


def refuse_unconfirmed_risks(steps, hazards: typing.Mapping[str, Hazard], want, have) -> list[Risk]:
    """Raise LosesData if a planned step could lose data and the operator has not confirmed that risk.

    Otherwise return the confirmed risks. The caller must keep a copy of the data that they affect.

    `want["confirm"]` lists the names that the operator passed in `cistern_confirm`. `hazards` maps each step type
    (`step["do"]`) to its risk check; an unknown type raises KeyError.
    """
    risks: list[Risk] = []
    for step in steps:
        assess = hazards[step["do"]].assess
        risks += assess(step, want, have) if assess else ()
    risks = list(dict.fromkeys(risks))
    confirmed = {target.strip() for target in want.get("confirm") or ()}
    refused = [str(risk) for risk in risks if not risk.target or risk.target not in confirmed]
    if refused:
        raise LosesData(*refused)
    return risks
