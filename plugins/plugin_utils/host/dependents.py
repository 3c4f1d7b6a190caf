"""Refuse a change that would disconnect the exporters or cache jobs, unless the run updates them too."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...module_utils.host.dependents import Dependent
from ...module_utils.host.findings import Finding
from ..ansible_compat import Variables

COMPONENTS = {"monitoring": "exporter", "cache": "cache jobs"}


def refuse_disconnection(broken: Iterable[Dependent], play: Variables) -> Iterator[Finding]:
    """Yield an error for each role with `broken` connections that the play, given by its variables, does not apply."""
    if play.get("__cistern_in_site"):
        return
    applied = play.get("ansible_play_role_names") or ()
    for role, port in sorted({(each.role, each.port) for each in broken if f"cistern.core.{each.role}" not in applied}):
        yield Finding(
            "DEPENDENT_WOULD_BREAK",
            f"This run changes the address, port or TLS settings of the server on port {port}, so the "
            f"{COMPONENTS[role]} could no longer connect",
            f"Run cistern.core.site, which updates both, or run cistern.core.{role} first",
        )
