"""Find the permissions with which an ACL user can become an administrator. Does no I/O."""

from __future__ import annotations

import fnmatch
import re

HELLO_CHANNEL = "__sentinel__:hello"
# These commands reveal the administrator's password, grant permissions, run code, or make a server or a Sentinel log
# in to an address of the client's choice. Their categories are from the server's src/commands/*.json.
ADMIN_COMMANDS = (
    *("config|get", "config|set", "acl|setuser", "debug", "module|load", "replicaof", "slaveof", "psync", "sync"),
    "cluster|meet",
)
_ADMIN_CATEGORIES = ("@admin", "@dangerous", "@slow")
# Functions are shared by all users, and run with the permissions of their caller. No key rule restricts these commands.
FUNCTION_COMMANDS = ("function|load", "function|restore", "function|delete", "function|flush")
_FUNCTION_CATEGORIES = ("@write", "@scripting", "@slow")
_PUBLISH_CATEGORIES = ("@pubsub", "@fast")
_SELECTOR = re.compile(r"(?<!\S)\((.*?)\)(?!\S)")


def list_admin_commands(rules: str) -> list[str]:
    """Return the ADMIN_COMMANDS that a user's rules allow, in the form CONFIG GET."""
    return _list_allowed(rules, ADMIN_COMMANDS, _ADMIN_CATEGORIES)


def list_function_commands(rules: str) -> list[str]:
    """Return the FUNCTION_COMMANDS that a user's rules allow on Redis 7.0 or later, in the form FUNCTION LOAD."""
    return _list_allowed(rules, FUNCTION_COMMANDS, _FUNCTION_CATEGORIES)


def _list_allowed(rules: str, commands: tuple[str, ...], categories: tuple[str, ...]) -> list[str]:
    return [
        command.replace("|", " ").upper()
        for command in commands
        if any(_allows_command(words, command, categories) for words in _split_selectors(rules))
    ]


def can_announce_primary(rules: str, has_all_channels: bool) -> bool:
    """Whether a user may publish to HELLO_CHANNEL, on which the Sentinels accept any address as the new primary.

    `has_all_channels` is whether a user without channel rules may use all channels (acl-pubsub-default).
    """
    return any(
        _allows_command(words, "publish", _PUBLISH_CATEGORIES) and _allows_hello_channel(words, has_all_channels)
        for words in _split_selectors(rules)
    )


def _split_selectors(rules: str) -> list[list[str]]:
    """Return the user's own rules and those of each selector. A command needs the permission of only one."""
    return [text.split() for text in (_SELECTOR.sub("", rules), *_SELECTOR.findall(rules))]


def _allows_command(words: list[str], command: str, categories: tuple[str, ...]) -> bool:
    """Whether the last rule that covers the command allows it. A rule such as +debug|reload allows a part of it."""
    names, is_allowed = {"@all", *categories, command, command.partition("|")[0]}, False
    for word in map(str.lower, words):
        rule = {"allcommands": "+@all", "nocommands": "-@all"}.get(word, word)
        if rule[0] in "+-" and (rule[1:] in names or rule.startswith(f"+{command}|")):
            is_allowed = rule[0] == "+"
    return is_allowed


def _allows_hello_channel(words: list[str], is_allowed: bool) -> bool:
    for word in words:
        if word.lower() in ("allchannels", "resetchannels"):
            is_allowed = word.lower() == "allchannels"
        elif word[0] == "&":
            # Redis negates a class with ^, and escapes with a backslash (stringmatchlen in src/util.c).
            pattern = re.sub(r"\\(\w|:)", r"\1", word[1:]).replace("[!", "[\0!").replace("[^", "[!")
            is_allowed |= fnmatch.fnmatchcase(HELLO_CHANNEL, pattern)
    return is_allowed
