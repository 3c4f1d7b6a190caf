"""Refuse planned changes that endanger data, unless the operator has confirmed them with `cistern_confirm`.

This check (the data-safety guard) runs before the first step of every plan. A step's Hazard describes what its type can
do. A Risk describes what one step would do to the observed data, and names the host, deployment or database that the
operator must confirm. access.py has the risks to logins and ports.
"""

from __future__ import annotations

import abc
import enum
from collections.abc import Iterable
from dataclasses import dataclass
from typing import ClassVar, Generic, TypeVar

from . import activity
from .errors import LosesData
from .findings import Finding
from .quoting import format_extra_variable

Spec_contra = TypeVar("Spec_contra", contravariant=True)
State_contra = TypeVar("State_contra", contravariant=True)
Target_contra = TypeVar("Target_contra", contravariant=True)


class Effect(enum.Flag):
    NONE = 0
    DESTROYS_DATA = enum.auto()
    REDUCES_DURABILITY = enum.auto()
    BLOCKS_WRITES = enum.auto()
    ANY = DESTROYS_DATA | REDUCES_DURABILITY | BLOCKS_WRITES


@dataclass(frozen=True)
class Hazard:
    """Whether a type of step can destroy data, reduce durability or block writes.

    A step with effects implements find_risks(), or its `safeguard` states why it needs no assessment, for example
    because the server ends a write pause after a timeout.
    """

    effects: Effect
    safeguard: str = ""


HARMLESS = Hazard(Effect.NONE)


@dataclass(frozen=True)
class Risk:
    """The damage that one planned step would do to existing data, and the safe alternative.

    `loss` is a sentence that quantifies the damage; `alternative` is a sentence with the safe remedy.
    `target` is the host, deployment or database name that confirms the risk. None means that confirmation cannot help.
    """

    code: str
    loss: str
    alternative: str
    target: str | None = None

    @property
    def finding(self) -> Finding:
        option = self.target and format_extra_variable("cistern_confirm", self.target)
        remedy = f"{self.alternative} To proceed anyway, rerun with {option}" if option else self.alternative
        return Finding(self.code, self.loss, remedy)


class Step(abc.ABC, Generic[Spec_contra, State_contra, Target_contra]):
    """One change in a plan. A subclass is a frozen dataclass that defines its description, hazard and action.

    The target is whatever an operation's steps act on, such as its Spec or an object with connections.
    """

    code: ClassVar[str]
    hazard: ClassVar[Hazard]

    def __init_subclass__(cls) -> None:
        """Publish each step when it begins, whichever code applies it."""
        super().__init_subclass__()
        if apply := vars(cls).get("apply"):

            def apply_and_publish(self: Step[object, object, object], target: object) -> None:
                with activity.phase(self, is_step=True):
                    apply(self, target)

            cls.apply = apply_and_publish  # type: ignore[method-assign, assignment]

    def __str__(self) -> str:
        return f"[{self.code}] {self.describe()}"

    @abc.abstractmethod
    def describe(self) -> str:
        """Return the change as an imperative phrase without secrets, such as "start redis-server.service"."""

    def find_risks(self, spec: Spec_contra, state: State_contra) -> Iterable[Risk]:
        """Return the damage that this step would do to the observed data. Does no I/O."""
        return ()

    @abc.abstractmethod
    def apply(self, target: Target_contra) -> None:
        """Make the change."""


def refuse_unconfirmed_risks(
    steps: Iterable[Step[Spec_contra, State_contra, Target_contra]],
    spec: Spec_contra,
    state: State_contra,
    confirmed: Iterable[str] = (),
) -> list[Risk]:
    """Raise LosesData if a planned step could lose data and `confirmed` (cistern_confirm) lacks the risk's target.

    Otherwise return the confirmed risks. The caller must keep a copy of the data that they affect.
    """
    risks = list(dict.fromkeys(risk for step in steps for risk in step.find_risks(spec, state)))
    if refused := list_unconfirmed(risks, confirmed):
        raise LosesData(*refused)
    return risks


def list_unconfirmed(risks: Iterable[Risk], confirmed: Iterable[str]) -> list[Finding]:
    """Return the error of each risk whose target is not in `confirmed` (cistern_confirm)."""
    names = {name.strip() for name in confirmed}
    return [risk.finding for risk in risks if not risk.target or risk.target not in names]


def describe_steps(steps: Iterable[Step[Spec_contra, State_contra, Target_contra]]) -> list[str]:
    return [step.describe() for step in steps]
