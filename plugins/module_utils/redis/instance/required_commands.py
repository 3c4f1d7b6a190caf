"""Detect an existing server on which rename-command has disabled a command that the collection needs."""

import contextlib
import re

from ...host.errors import Refused
from ...host.findings import Finding
from .. import configuration, modes
from ..connection import RedisError, WrongPassword


class Unmanageable(Refused):
    """A running server that Cistern cannot inspect until the operator repairs it."""


def find_renamed_commands(path, text) -> dict[str, str]:
    """Return the required commands that rename-command lines rename or disable, as {command: "file line N"}.

    Included files are searched too.
    """
    return {
        arguments[0].upper(): f"{file} line {number}"
        for file, number, line in configuration.iter_lines_with_location(path, text)
        if "rename-command" in line.lower()
        for name, arguments, _line in configuration.parse_directives(line)
        if name == "rename-command" and arguments and arguments[0].lower() in modes.MANAGEMENT_COMMANDS
    }


@contextlib.contextmanager
def fail_on_renamed_commands(unit, renamed, link):
    """Wrap code that connects to a server, and raise Unmanageable if rename-command has disabled a required command.

    The wrapped code must store its connection in `link`.
    """
    try:
        yield
        missing = [name for name in renamed if link.client.execute_command("COMMAND", "INFO", name) == [None]]
    except (RedisError, WrongPassword) as error:
        if not (match := re.search(r"unknown command [`'](\w+)", str(error))):
            raise
        missing = sorted({match[1].upper(), *renamed})
    if missing:
        lines = ", ".join(f"{name} ({renamed.get(name, 'no longer in the configuration file')})" for name in missing)
        raise Unmanageable(
            Finding(
                "REDIS_COMMAND_UNAVAILABLE",
                f"rename-command has disabled commands that Cistern needs: {lines}",
                f"Remove these lines, make sure that the data is saved, run `systemctl restart {unit}` and rerun. To "
                "deny commands to applications, use redis_users.",
            )
        )
