"""Find the permissions with which an ACL user can become an administrator. Does no I/O."""

from __future__ import annotations

from ...module_utils.redis.acl import HELLO_CHANNEL
from ...module_utils.redis.permissions import ADMIN_COMMANDS, FUNCTION_COMMANDS, parse_rules


def list_admin_commands(rules: str) -> list[str]:
    """Return the ADMIN_COMMANDS that a user's rules allow, in the form CONFIG GET.

    They reveal the administrator's password, grant permissions, run code, or make a server or a Sentinel log in to an
    address of the client's choice.
    """
    return _list_allowed(rules, ADMIN_COMMANDS)


def list_function_commands(rules: str) -> list[str]:
    """Return the FUNCTION_COMMANDS that a user's rules allow on Redis 7.0 or later, in the form FUNCTION LOAD.

    Functions are shared by all users, and run with their caller's permissions. No key rule restricts these commands.
    """
    return _list_allowed(rules, FUNCTION_COMMANDS)


def _list_allowed(rules: str, commands: tuple[str, ...]) -> list[str]:
    selectors = parse_rules(rules.split()).selectors
    allowed = [command for command in commands if any(each.allows_part_of(command) for each in selectors)]
    return [command.replace("|", " ").upper() for command in allowed]


def can_announce_primary(rules: str, has_all_channels: bool) -> bool:
    """Whether a user may publish to HELLO_CHANNEL, on which the Sentinels accept any address as the new primary.

    `has_all_channels` is whether a user without channel rules may use all channels (acl-pubsub-default).
    """
    return any(
        each.allows(f"publish|{HELLO_CHANNEL}") and each.allows_channel(HELLO_CHANNEL)
        for each in parse_rules(rules.split(), has_all_channels).selectors
    )
