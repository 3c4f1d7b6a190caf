"""Report failed units, including services that timers start, and exposed exporters."""

from ..host import exporters, systemd
from .contract import Want

LINES = 3


def describe_failed_units(want: Want) -> list[str]:
    """Return a message with the last journal lines for each failed unit."""
    names = [
        name for unit in want["units"] if not unit["absent"] for name in _list_unit_and_timer_service(unit["name"])
    ]
    return [
        f"[UNIT_FAILED] {name} has failed; journal: {' | '.join(systemd.read_journal_tail(name).splitlines()[-LINES:])}"
        for name, state in systemd.read_service_states(names).items()
        if state["active"] == "failed"
    ]


def describe_exposed_exporters(want: Want) -> list[str]:
    return exporters.describe_unfiltered() if want.get("checks_exporters") else []


def _list_unit_and_timer_service(name):
    """Return [unit name] for a systemd unit, or [timer name, name of the service that it starts] for a timer."""
    return [name] if not name.endswith(".timer") else [name, name[: -len(".timer")] + ".service"]
