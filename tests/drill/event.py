"""The definition of a drill event, and common downtime limits."""

import dataclasses
from collections.abc import Callable

# Write downtime limits in seconds. A gap below NO_GAP counts as no downtime.
NO_GAP = 1.0
SWITCHOVER = 2.0


def failover_limit(timeout):
    """Return the downtime limit for a failover: failure detection, plus 4 s for the election and client discovery."""
    return timeout + 4


@dataclasses.dataclass(frozen=True)
class Event:
    """A fault or operation that is run under load.

    `lost` limits the number of lost writes. `gap` limits write downtime, in seconds or as a function of the failure
    detection time. With None, the value is only reported. `before` runs before the load starts. In a change that must
    not fail requests, `error_seconds` allows them to fail during one period of that length.
    """

    title: str
    lost: int | None
    gap: float | Callable | None
    action: Callable
    before: Callable | None = None
    error_seconds: float = 0

    def gap_limit(self, timeout):
        return self.gap(timeout) if callable(self.gap) else self.gap


class Events(dict):
    """{name: Event} for one kind of deployment, in execution order."""

    def event(self, name, title, lost, gap, before=None, error_seconds=0):
        def register(function):
            self[name] = Event(title, lost, gap, function, before, error_seconds)
            return function

        return register
