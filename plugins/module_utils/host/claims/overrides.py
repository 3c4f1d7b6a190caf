"""Report custom unit files and systemd drop-ins that override settings from the inventory."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from .. import secrets
from ..findings import Finding
from .observe import Usage
from .spec import Claims, UnitClaim
from .units import Assignment, Overrides

# Options that the packaged command also passes. None accepts any value.
HARMLESS = {"--supervised": None, "--daemonize": "no"}


def find_conflicts(claims: Claims, usage: Usage) -> Iterator[Finding]:
    """Yield an error for each custom unit file or drop-in whose ExecStart or User conflicts with the inventory."""
    for claim in claims.units:
        found = usage.overrides.get(claim.unit, Overrides())
        if found.unit_file and found.unit_file.value != claim.program:
            yield Finding(
                "UNIT_FILE_OVERRIDDEN",
                f"{claims.host} has a custom unit file, {found.unit_file.path}. That file runs "
                f"{found.unit_file.value or 'nothing'} and overrides {claim.unit} from the package; stop the service "
                "and remove the file",
                subject=claim.label,
            )
        elif found.exec_start and (conflict := _find_exec_start_conflict(claim, found.exec_start, claims.host)):
            yield conflict
        for each in found.user:
            if claim.user and each.value != claim.user:
                yield Finding(
                    "UNIT_USER_OVERRIDDEN",
                    f"{each.path} on {claims.host} runs {claim.unit} as {each.value}, but its files and data belong to "
                    f"{claim.user}; remove User= from that file",
                )


def _find_exec_start_conflict(claim: UnitClaim, commands: list[Assignment], host: str) -> Finding | None:
    """Return an error if a custom ExecStart conflicts with the command that Cistern expects."""
    unit, file = claim.unit, f"{commands[-1].path} on {host}"
    if len(commands) > 1:
        return Finding(
            "UNIT_EXECSTART_DUPLICATE",
            f"{file} adds a second ExecStart to {unit}, so systemd cannot start it; remove that line",
        )
    if not claim.conf:
        # Do not show the command, because exporters accept passwords as arguments.
        return Finding(
            "UNIT_EXECSTART_OVERRIDDEN",
            f"{file} overrides ExecStart of {unit}, so Cistern's settings have no effect; remove the override",
        )
    words = _split_command_line(commands[-1].value.lstrip("-@:+!|"))
    # Wrappers such as numactl are allowed.
    words = words[words.index(claim.program) :] if claim.program in words else words
    if words[:1] != [claim.program]:
        return Finding(
            "UNIT_PROGRAM_OVERRIDDEN",
            f"{file} makes {unit} run {words[0] if words else 'nothing'} instead of {claim.program}; "
            "remove the override",
        )
    if words[1:2] != [claim.conf]:
        other = words[1] if words[1:] and not words[1].startswith("-") else "no file"
        return Finding(
            "UNIT_CONFIG_FILE_OVERRIDDEN",
            f"{file} makes {unit} read {other} instead of {claim.conf}, which Cistern manages; remove the override",
        )
    options = [
        (name, value)
        for name, value in _parse_options(words[2:])
        if name not in HARMLESS or HARMLESS[name] not in (None, value)
    ]
    if not options:
        return None
    names = dict.fromkeys(name.lstrip("-") for name, _value in options)
    variables = ", ".join(filter(None, (claim.variables.get(name, claim.variables[""].format(name)) for name in names)))
    formatted = " ".join(_format_option(*each) for each in options)
    remedy = f"set {variables} and remove" if variables else "remove"
    return Finding(
        "UNIT_OPTIONS_OVERRIDDEN",
        f"{file} starts {unit} with {formatted}, which overrides the inventory; {remedy} the override",
    )


def _format_option(name: str, value: str) -> str:
    is_secret = name == "--user" or any(word in f"{name} {value}" for word in ("pass", "auth"))
    return f"{name} {secrets.HIDDEN if is_secret and value else value}".strip()


def _parse_options(words: list[str]) -> list[tuple[str, str]]:
    """Group command-line arguments into [(--name, value)]."""
    found: list[tuple[str, str]] = []
    for word in words:
        if word.startswith("--") or not found:
            found.append((word, ""))
        else:
            found[-1] = (found[-1][0], f"{found[-1][1]} {word}".strip())
    return found


def _split_command_line(line: str) -> list[str]:
    try:
        return shlex.split(line)
    except ValueError:
        return line.split()
