"""Refuse values that the server would replace at its start, so that no run restarts it in vain. Does no I/O."""

from __future__ import annotations

from collections.abc import Sequence

from ...host import files
from ...host.errors import Refused
from ...host.findings import Finding
from ...host.quoting import format_extra_variable
from .. import configuration
from ..restarts import RestartReason, format_reasons
from .spec import InstanceSpec
from .state import InstanceState

# File descriptors that the server reserves (CONFIG_MIN_RESERVED_FDS in src/server.h).
RESERVED_DESCRIPTORS = 32


class ValueAdjusted(Refused):
    """The server cannot run with a value of the inventory."""


def refuse_unreachable_maxclients(spec: InstanceSpec, state: InstanceState) -> None:
    """Raise ValueAdjusted if the server would lower maxclients to fit the limit on open files."""
    wanted = state.wanted.get("maxclients") or configuration.get_directive_value(spec.conf_text, "maxclients", "0")
    needed = int(wanted) + RESERVED_DESCRIPTORS
    if spec.force_restart:
        return
    limits = {"systemd's own hard limit": state.highest_open_files_limit} if needed > state.open_files_limit else {}
    # Cistern's drop-in asks for enough, so a lower limit is that of a later drop-in.
    if not state.unit.needs_daemon_reload and not any(
        file.needs_restart and files.list_differences(file, state.files.get(file.path)) for file in spec.files
    ):
        limits[f"LimitNOFILE in a drop-in of {spec.unit}"] = state.unit.open_files_limit
    for source, limit in limits.items():
        if 0 < limit < needed:
            raise ValueAdjusted(
                Finding(
                    "REDIS_MAXCLIENTS_TOO_HIGH",
                    f"maxclients is {wanted}, which needs {needed} open files, but {source} allows {limit}",
                    f"Set maxclients in the inventory to at most {limit - RESERVED_DESCRIPTORS}, or raise that limit",
                )
            )


def refuse_futile_restart(spec: InstanceSpec, state: InstanceState, reasons: Sequence[RestartReason]) -> None:
    """Raise ValueAdjusted if the only `reasons` for a restart are values with which the server has already started."""
    found, on_disk = state.files.get(spec.conf.path), state.on_disk or {}
    if not found or found.mtime >= state.unit.started or spec.is_confirmed:
        return
    names = configuration.list_directive_names(found.text or "")
    if all(
        each.after is not None and each.name in names and on_disk.get(each.name) == state.wanted[each.name]
        for each in reasons
    ):
        raise ValueAdjusted(
            Finding(
                "REDIS_VALUE_ADJUSTED",
                f"the server has started with the inventory's values, but runs with others, so another restart would "
                f"not help ({format_reasons(reasons)})",
                "Its log or the command line of its unit shows why. Set the value that it uses, or remove the cause "
                f"and rerun with {format_extra_variable('cistern_confirm', spec.host)}",
            )
        )
