"""Evaluate the ACL rules of a Redis or Valkey user. Does no I/O.

The rules are applied as by ACLSetUser() and ACLSetSelector() in the server's src/acl.c, and patterns are matched as by
stringmatchlen() in src/util.c. tests/integration/instance/test_permissions.py compares the results with ACL DRYRUN.
Only the server decides whether rules are valid. Unknown rules, such as Valkey's rules for databases, are ignored.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace

ADMIN_COMMANDS = (
    *("config|get", "config|set", "acl|setuser", "debug", "module|load", "replicaof", "slaveof", "psync", "sync"),
    "cluster|meet",
)
FUNCTION_COMMANDS = ("function|load", "function|restore", "function|delete", "function|flush")
# From the server's src/commands/*.json. An outdated entry can affect only a warning or the doctor's probe: the check of
# an ACL file also requires commands that are not listed, which the removal of any new category counts as denying.
CATEGORIES = {
    **dict.fromkeys(ADMIN_COMMANDS, ("@admin", "@dangerous", "@slow")),
    **dict.fromkeys(FUNCTION_COMMANDS, ("@write", "@scripting", "@slow")),
    "publish": ("@pubsub", "@fast"),
    "get": ("@read", "@string", "@fast"),
    "set": ("@write", "@string", "@slow"),
}
# These categories contain no command that a deployment requires.
_DATA_CATEGORIES = ("@bitmap", "@geo", "@hash", "@hyperloglog", "@list", "@set", "@sortedset", "@stream", "@string")
_ALIASES = {"allcommands": "+@all", "nocommands": "-@all", "allkeys": "~*", "allchannels": "&*"}
_KEY_RULE = re.compile(r"(?:%([RW]+))?~(.*)", re.IGNORECASE)
# A selector in parentheses, or any other rule.
_RULE = re.compile(r"\((.*?)\)(?![^ ])|[^ ]+")
# A character class with its negation, or one character. A class ends with the pattern at the latest.
_PATTERN_ELEMENT = re.compile(r"\[(\^?)((?:\\.|[^\]]-.|[^\]])*)\]?|\\?(.)")
_CLASS_ELEMENT = re.compile(r"\\(.)|(.)(?:-(.))?")


@dataclass(frozen=True)
class Selector:
    """Permissions that apply together: a user's own rules, or those in one pair of parentheses.

    A command is written in lower case, optionally with its subcommand or first argument: "get" or "config|set".
    """

    # The command rules in lower case, from the last +@all or -@all on.
    commands: tuple[str, ...] = ("-@all",)
    # Patterns, in the order of the rules.
    readable_keys: tuple[str, ...] = ()
    writable_keys: tuple[str, ...] = ()
    channels: tuple[str, ...] = ()

    @property
    def starts_from_all_commands(self) -> bool:
        return self.commands[0] == "+@all"

    @property
    def has_all_commands(self) -> bool:
        return self.starts_from_all_commands and all(self._is_granted(rule[1:]) for rule in self.commands)

    def allows(self, command: str) -> bool:
        """Whether the command is allowed with any arguments. In doubt about its categories, the result is False."""
        return all(map(self._is_granted, self._list_forms(command)))

    def allows_part_of(self, command: str) -> bool:
        """Whether the command is allowed with some arguments, as DEBUG is by +debug|reload."""
        return any(map(self._is_granted, self._list_forms(command)))

    def allows_channel(self, channel: str) -> bool:
        return any(is_match(pattern, channel) for pattern in self.channels)

    def _list_forms(self, command: str) -> list[str]:
        return [command, *(rule[1:] for rule in self.commands if rule[1:].startswith(f"{command}|"))]

    def _is_granted(self, command: str) -> bool:
        """Whether the last rule that covers the command is certain to be a grant."""
        parent = command.partition("|")[0]
        categories = CATEGORIES.get(command) or CATEGORIES.get(parent, ())
        harmless = set(_DATA_CATEGORIES)
        for rule in reversed(self.commands):
            name = rule[1:]
            if name in ("@all", command, parent, *categories):
                return rule[0] == "+"
            if rule[0] == "+":
                harmless.add(name)
            elif name[:1] == "@" and not categories and name not in harmless:
                break
        return False


@dataclass(frozen=True)
class Permissions:
    """The passwords and permissions of a user. The defaults describe a new user."""

    is_enabled: bool = False
    nopass: bool = False
    digests: frozenset[str] = frozenset()
    # The user's own rules come first. A command, its keys and its channels must all be allowed by one selector.
    selectors: tuple[Selector, ...] = (Selector(),)

    @property
    def root(self) -> Selector:
        return self.selectors[0]


def hash_password(password: str) -> str:
    return hashlib.sha256(password.encode()).hexdigest()


def parse_rules(words: Iterable[str], has_all_channels: bool = False) -> Permissions:
    """Return the result of applying ACL rules to a new user.

    `has_all_channels` is whether a new user or selector may use all channels (acl-pubsub-default).
    """
    empty = Selector(channels=("*",) if has_all_channels else ())
    user = new_user = Permissions(selectors=(empty,))
    for found in _RULE.finditer(" ".join(words)):
        if found[1] is not None:
            user = replace(user, selectors=(*user.selectors, _apply_to_selector(empty, found[1].split())))
        else:
            user = new_user if found[0].lower() == "reset" else _apply_to_user(user, found[0])
    return user


def _apply_to_user(user: Permissions, rule: str) -> Permissions:
    keyword = rule.lower()
    if keyword in ("on", "off"):
        return replace(user, is_enabled=keyword == "on")
    if keyword in ("nopass", "resetpass"):
        return replace(user, nopass=keyword == "nopass", digests=frozenset())
    if keyword == "clearselectors":
        return replace(user, selectors=(user.root,))
    digest = hash_password(rule[1:]) if rule[0] in "><" else rule[1:]
    if rule[0] in ">#":
        return replace(user, nopass=False, digests=user.digests | {digest})
    if rule[0] in "<!":
        return replace(user, digests=user.digests - {digest})
    return replace(user, selectors=(_apply_to_selector(user.root, [rule]), *user.selectors[1:]))


def _apply_to_selector(selector: Selector, words: Iterable[str]) -> Selector:
    for word in words:
        rule = _ALIASES.get(word.lower(), word)
        keyword = rule.lower()
        if rule[0] in "+-":
            earlier = () if keyword[1:] == "@all" else selector.commands
            selector = replace(selector, commands=(*earlier, keyword))
        elif keyword == "resetkeys":
            selector = replace(selector, readable_keys=(), writable_keys=())
        elif keyword == "resetchannels":
            selector = replace(selector, channels=())
        elif rule[0] == "&":
            selector = replace(selector, channels=(*selector.channels, rule[1:]))
        elif found := _KEY_RULE.fullmatch(rule):
            modes = (found[1] or "RW").upper()
            if "R" in modes:
                selector = replace(selector, readable_keys=(*selector.readable_keys, found[2]))
            if "W" in modes:
                selector = replace(selector, writable_keys=(*selector.writable_keys, found[2]))
    return selector


def is_match(pattern: str, name: str) -> bool:
    """Whether a key or channel matches a pattern. Unlike in fnmatch, ^ negates a class and a backslash escapes."""
    # The lengths of the prefixes of `name` that match the elements so far.
    lengths = [0]
    for element in _PATTERN_ELEMENT.finditer(pattern):
        if element[0] == "*" and lengths:
            lengths = list(range(lengths[0], len(name) + 1))
        else:
            lengths = [each + 1 for each in lengths if each < len(name) and _matches_character(element, name[each])]
    return len(name) in lengths


def _matches_character(element: re.Match[str], character: str) -> bool:
    if element[3] is not None:
        return element[0] == "?" or element[3] == character
    ranges = ("".join(each) for each in _CLASS_ELEMENT.findall(element[2]))
    return any(min(each) <= character <= max(each) for each in ranges) != bool(element[1])
