"""Errors, warnings and health problems as data. Code decides by their fields, never by their text.

Health, doctor and confirmation codes are stable; other codes and all text may change in any release. Write the code
literally, as the first argument, so that a search and the generated reference find its source.
"""

from __future__ import annotations

import dataclasses
import enum
import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import TypeVar

F = TypeVar("F", bound="Finding")


class Severity(str, enum.Enum):
    # Fails the run.
    CRITICAL = "critical"
    WARNING = "warning"
    NOTE = "note"


@dataclass(frozen=True)
class Finding:
    """One problem. Its text is "[CODE] subject: problem. remedy".

    `subject` is the host, deployment or variable that has the problem. `values` are the facts that other code or a
    report needs, such as the replica that lags. To raise a finding, pass it as the argument of any exception.
    """

    code: str
    problem: str
    remedy: str = ""
    subject: str = ""
    severity: Severity = Severity.CRITICAL
    values: dict[str, object] = field(default_factory=dict, hash=False)

    def __str__(self) -> str:
        return f"[{self.code}] {self.text}"

    @property
    def text(self) -> str:
        """The message without its code."""
        subject = f"{self.subject}: " if self.subject else ""
        return subject + (f"{self.problem.removesuffix('.')}. {self.remedy}" if self.remedy else self.problem)

    @property
    def is_critical(self) -> bool:
        return self.severity == Severity.CRITICAL

    def about(self: F, subject: str) -> F:
        """Return a copy with this subject. An earlier, narrower subject becomes part of the problem."""
        problem = f"{self.subject}: {self.problem}" if self.subject else self.problem
        return dataclasses.replace(self, subject=subject, problem=problem)

    def as_warning(self: F) -> F:
        return dataclasses.replace(self, severity=Severity.WARNING)

    @staticmethod
    def step(code: str, text: str) -> Finding:
        """Return a report of progress or success. Its code is internal, so the reference omits it.

        The action plugins remove the code from a result's `steps` and progress. Use plain text in `notes` and `report`.
        """
        return Finding(code, text, severity=Severity.NOTE)

    @staticmethod
    def from_error(default_code: str, error: BaseException) -> Finding:
        """Return the finding that an exception carries, or else its message with `default_code`.

        If it carries several, the result has the first one's code and the text of all.
        """
        first = error.args[0] if error.args else None
        if not isinstance(first, Finding):
            return Finding(default_code, str(error))
        others = [each for each in error.args[1:] if isinstance(each, Finding)]
        return Finding(first.code, "; ".join([first.text, *map(str, others)])) if others else first


def strip_code(message: object) -> str:
    """Return the text of a step or a message without its leading code."""
    return re.sub(r"^\[[A-Z0-9_]+\] ", "", str(message))


def format_all(findings: Iterable[Finding | str]) -> list[str]:
    """Return the messages of findings, in order and without duplicates."""
    return list(dict.fromkeys(map(str, findings)))
