"""Report custom systemd drop-ins that override settings from the inventory."""

import shlex

from .. import secrets
from ..codes import insert_after_error_code

# Options that the packaged command also passes. None accepts any value.
HARMLESS = {"--supervised": None, "--daemonize": "no"}


def find_override_conflicts(claims, found):
    """Yield an error for each custom systemd drop-in whose ExecStart or User conflicts with the inventory."""
    for claim in claims["units"]:
        overrides = found.get("overrides", {}).get(claim["unit"]) or {}
        commands = overrides.get("ExecStart") or []
        custom_file = found["units"].get(claim["unit"])
        if commands and not (custom_file and custom_file["program"] != claim["program"]):
            text = _find_exec_start_conflict(claim, commands)
            if text:
                yield insert_after_error_code(f"{commands[-1]['path']} on {claims['host']}", text)
        for each in overrides.get("User") or []:
            if claim.get("user") and each["value"] != claim["user"]:
                yield (
                    f"[UNIT_USER_OVERRIDDEN] {each['path']} on {claims['host']} runs {claim['unit']} as "
                    f"{each['value']}, but its files and data belong to {claim['user']}; remove User= from that file"
                )


def _find_exec_start_conflict(claim, commands):
    """Return an error if a custom ExecStart conflicts with the command that Cistern expects, otherwise ""."""
    unit, line = claim["unit"], commands[-1]["value"]
    if len(commands) > 1:
        return (
            f"[UNIT_EXECSTART_DUPLICATE] adds a second ExecStart to {unit}, so systemd cannot start it; "
            "remove that line"
        )
    if not claim.get("conf"):
        # Do not show the command, because exporters accept passwords as arguments.
        return (
            f"[UNIT_EXECSTART_OVERRIDDEN] overrides ExecStart of {unit}, so Cistern's settings have no effect; "
            "remove the override"
        )
    words = _split_command_line(line.lstrip("-@:+!|"))
    # Wrappers such as numactl are allowed.
    words = words[words.index(claim["program"]) :] if claim["program"] in words else words
    if words[:1] != [claim["program"]]:
        return (
            f"[UNIT_PROGRAM_OVERRIDDEN] makes {unit} run {words[0] if words else 'nothing'} "
            f"instead of {claim['program']}; remove the override"
        )
    if words[1:2] != [claim["conf"]]:
        other = words[1] if words[1:] and not words[1].startswith("-") else "no file"
        return (
            f"[UNIT_CONFIG_FILE_OVERRIDDEN] makes {unit} read {other} instead of {claim['conf']}, "
            "which Cistern manages; remove the override"
        )
    options = [
        (name, value)
        for name, value in _parse_options(words[2:])
        if name not in HARMLESS or HARMLESS[name] not in (None, value)
    ]
    if not options:
        return ""
    names = dict.fromkeys(name.lstrip("-") for name, _value in options)
    variables = ", ".join(
        filter(None, (claim["variables"].get(name, claim["variables"][""].format(name)) for name in names))
    )
    formatted = " ".join(_format_option(*each) for each in options)
    remedy = f"set {variables} and remove" if variables else "remove"
    return (
        f"[UNIT_OPTIONS_OVERRIDDEN] starts {unit} with {formatted}, which overrides the inventory; "
        f"{remedy} the override"
    )


def _format_option(name, value):
    is_secret = name == "--user" or any(word in f"{name} {value}" for word in ("pass", "auth"))
    return f"{name} {secrets.HIDDEN if is_secret and value else value}".strip()


def _parse_options(words):
    """Group command-line arguments into [(--name, value)]."""
    found: list = []
    for word in words:
        if word.startswith("--") or not found:
            found.append((word, ""))
        else:
            found[-1] = (found[-1][0], f"{found[-1][1]} {word}".strip())
    return found


def _split_command_line(line):
    try:
        return shlex.split(line)
    except ValueError:
        return line.split()
