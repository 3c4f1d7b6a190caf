"""The ACL users that Cistern manages: their names, passwords and rules.

Cistern manages the users of local services, and those that the inventory declares or has declared. Other users are kept
unless they are listed in `former`.
"""

from __future__ import annotations

import dataclasses
import itertools
import os
import re
import secrets
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ..host import files, fs, versions
from ..host.quoting import escape_unprintable
from ..host.records import FilePath, Secret
from . import configuration
from .client import Client, RedisError
from .connection import ADMIN_USER
from .permissions import hash_password

# Users with this prefix belong to Cistern and are removed when no longer needed.
PREFIX = "cistern-"
# The user that Cistern logs in as when `default` is disabled. It has the same password.
ADMIN = ADMIN_USER
# The users of replicas, cluster nodes and Sentinels when `default` is disabled.
REPLICA, SENTINEL = PREFIX + "replica", PREFIX + "sentinel"
# The only user that can write during a cluster restore.
RESTORE = PREFIX + "restore"
# During a cluster restore, a disabled user with this prefix keeps the original permissions of each user.
ORIGINAL_PREFIX = RESTORE + "-original-"
# A disabled user that records a promotion; see source.py.
PROMOTED = PREFIX + "promoted"
# In the list of users to remove, matches every undeclared user.
ALL = "*"
# Cistern, replicas and Sentinels normally log in as this user, with redis_password.
DEFAULT = "default"
# Every enabled user that Cistern can create. A run removes other users with PREFIX, and those that it no longer needs.
OWN_USERS = (
    *(DEFAULT, ADMIN, REPLICA, SENTINEL, RESTORE),
    *(PREFIX + name for name in ("proxy", "exporter", "report", "backup", "warm")),
)
MAX_LISTED_USERS = 50
# In redis.conf, the names that redis_users had in the last run follow this text. CONFIG REWRITE keeps comments.
DECLARED_COMMENT = "# Users from redis_users, which a run removes once their entries are deleted:"
# A tag of each previous_password of the last run follows this text.
PREVIOUS_COMMENT = "# Entries of previous_password, which a run revokes once they are deleted:"
# The rules that give a user every key, channel and command. `default` needs them even while it is disabled: Redis 7.0
# and later replay the AOF as that user, and skip the denied commands of a transaction (execCommand in src/multi.c).
FULL_RULES = ("~*", "&*", "+@all")
# In a settings dictionary, a user's key is this prefix plus its name.
KEY = "user "
# Prefixes the server's error message in place of the normalized rules.
REFUSED = "(refused)"
# Appended to the rules of a user whose password is not generated yet, so that they always compare as different.
NO_PASSWORD_SUFFIX = " (without a password)"
# The owner and mode of a password file.
FILE = files.File("", "root", "root", "0600")


@dataclass(frozen=True)
class User:
    """A managed ACL user, with `rules` in ACL syntax."""

    name: str
    rules: str
    # A local service has a random password, which is generated on the host and stored in this root-only file.
    path: FilePath = ""
    # For other users, only the SHA-256 hashes of the passwords are known.
    digests: list[Secret] = field(default_factory=list)
    # The one of `digests` that belongs to previous_password.
    previous: Secret = ""
    # {series such as "6.0", or major version such as "8": the rules that replace `rules` there}
    rules_by_series: dict[str, str] = field(default_factory=dict)
    # Granted only if the server has them, because a rule with an unknown command prevents its start.
    optional_commands: list[str] = field(default_factory=list)


def read_password(path: str) -> str:
    """Return the password in a file, or "" if the file does not exist."""
    found = files.read_file_state(path)
    return (found.text or "").strip() if found else ""


def list_users_needing_password_file(users: Iterable[User]) -> list[str]:
    """Return the names of service users whose password file is missing or has the wrong owner or mode."""
    programs = [user for user in users if user.path]
    found = files.read_file_states([user.path for user in programs])
    return [
        user.name
        for user in programs
        if not read_password(user.path)
        or files.list_differences(dataclasses.replace(FILE, path=user.path), found[user.path])
    ]


def generate_password(path: str) -> None:
    """Generate a password file if it is missing. If two instances on a host race, the first password wins."""
    fs.makedirs(os.path.dirname(path))
    if fs.exists(path) and not read_password(path):
        fs.unlink(path)
    if not fs.exists(path):
        new = f"{path}.{os.getpid()}"
        files.write_managed_file(dataclasses.replace(FILE, path=new, content=secrets.token_hex(32) + "\n"))
        try:
            fs.link(new, path)
        except FileExistsError:
            pass
        finally:
            fs.unlink(new)
    fs.set_attributes(path, fs.get_owner(FILE.owner, FILE.group), int(FILE.mode, 8))


def build_rules(user: User) -> list[str]:
    """Return a user's rules and password hashes as a list, for ACL SETUSER or a configuration line."""
    text = read_password(user.path) if user.path else ""
    digests = [hash_password(text)] if text else user.digests
    return ["on", *[f"#{digest}" for digest in digests], *user.rules.split()]


def is_rule_supported(rule: str, version: str | None) -> bool:
    """Return False for a rule that grants channels, if the version is known to be older than Redis 6.2."""
    grants_channels = rule.startswith("&") or rule == "allchannels"
    return not (grants_channels and version and versions.parse(version) < (6, 2))


def list_full_rules(version: str | None) -> list[str]:
    return [rule for rule in FULL_RULES if is_rule_supported(rule, version)]


def remove_unsupported_acl_rules(users: Iterable[User], version: str | None) -> list[User]:
    """Return the ACL users without the rules that this Redis version lacks."""
    series = versions.to_text(versions.parse_series(version)) if version else ""

    def select_rules(user: User) -> str:
        words = user.rules_by_series.get(series, user.rules_by_series.get(series.partition(".")[0], user.rules)).split()
        return " ".join(word for word in words if is_rule_supported(word, version))

    return [dataclasses.replace(user, rules=select_rules(user)) for user in users]


def grant_optional_commands(user: User, available: Collection[str]) -> User:
    """Return the user with rules for those of its optional commands that are `available`, and without the others."""
    commands = [name for name in user.optional_commands if name in available]
    rules = " ".join([user.rules, *(f"+{name}" for name in commands)])
    return dataclasses.replace(user, rules=rules, optional_commands=commands)


def remove_commands(text: str, commands: Collection[str]) -> str:
    """Return ACL rules, or a file that contains them, without the rules that grant `commands`."""
    return re.sub(r" \+(\S+)", lambda found: "" if found[1].lower() in commands else found[0], f" {text}")[1:]


def format_acl_user_line(user: User) -> str:
    """Return the user's line for redis.conf or an ACL file."""
    return " ".join(["user", user.name, *build_rules(user)])


def list_managed_users(names: Iterable[str], users: Iterable[User], former: Collection[str] = ()) -> list[str]:
    """Return the names of the ACL users that Cistern must create, update or remove. `default` is never included.

    * users: the users that should exist. All are included.
    * names: the names of the existing users. Those that start with "cistern-" are included.
    * former: the names of further users to remove if they exist. The name "*" stands for all existing users.
    """
    removable = {name for name in names if name.startswith(PREFIX) or name in former or ALL in former}
    return sorted((removable | {user.name for user in users}) - {DEFAULT})


def format_declared_comment(users: Collection[User], password: str) -> str:
    """Return the lines of redis.conf that record redis_users, or "" without users. `password` is redis_password."""
    records = {
        DECLARED_COMMENT: [user.name for user in users if not user.name.startswith(PREFIX)],
        PREVIOUS_COMMENT: [_tag_password(user.previous, password) for user in users if user.previous],
    }
    return "".join(f"{comment} {' '.join(sorted(words))}\n" for comment, words in records.items() if words)


def _tag_password(digest: str, password: str) -> str:
    """A diff shows comments, so the tag must not help to guess a password."""
    return hash_password(digest + password)[:8]


def read_declared_comment(conf_text: str, comments: tuple[str, ...] = (DECLARED_COMMENT, PREVIOUS_COMMENT)) -> str:
    """Return the lines of format_declared_comment() in a redis.conf, or ""."""
    return "".join(f"{line}\n" for line in conf_text.split("\n") if line.startswith(comments))


def is_previous_password(conf_text: str, digest: str, password: str) -> bool:
    """Whether the last run had this hash as a previous_password. `password` is redis_password."""
    return _tag_password(digest, password) in read_declared_comment(conf_text, (PREVIOUS_COMMENT,)).split()


def list_deleted_users(conf_text: str, users: Iterable[User]) -> list[str]:
    """Return the users that an earlier run took from redis_users, and that are not among `users`."""
    recorded = read_declared_comment(conf_text, (DECLARED_COMMENT,)).removeprefix(DECLARED_COMMENT).split()
    return sorted({*recorded} - {ALL, *(user.name for user in users)})


def list_undeclared_users(users: Mapping[str, Sequence[str]], declared: Collection[str]) -> list[str]:
    """Return the names of the enabled users that are neither `declared` nor OWN_USERS. `users` is {name: rules}."""
    return sorted(name for name, rules in users.items() if "on" in rules and name not in (*declared, *OWN_USERS))


def format_user_names(names: Sequence[str]) -> str:
    """Return names from a server as one line of printable text."""
    more = len(names) - MAX_LISTED_USERS
    listed = ", ".join(escape_unprintable(name[:100]) or '""' for name in names[:MAX_LISTED_USERS])
    return f"{listed} and {more} more" if more > 0 else listed


def parse_users(text: str) -> dict[str, list[str]]:
    """Return {name: list of rules} for the user lines in a configuration."""
    return {args[0]: args[1:] for key, args, _line in configuration.parse_directives(text) if key == "user" and args}


def select_command_rules(words: Sequence[str]) -> list[str]:
    """Return the command rules and selectors in a line of ACL LIST. They come last, and start with +@all or -@all."""
    return list(itertools.dropwhile(lambda word: word not in ("+@all", "-@all"), words))


def read_users(client: Client) -> dict[str, str]:
    """Return {name: normalized rules} for a server's users."""
    found = {}
    for entry in client.execute_command("ACL", "LIST"):
        _user, name, *words = entry.split(" ")
        found[name] = _normalize_rules(words)
    return found


def normalize_acl_rules_on_server(client: Client, rules_of: Mapping[str, Sequence[str]]) -> dict[str, str]:
    """Return ACL rules as a server normalizes them, by applying each set to a scratch user.

    `rules_of` is {key: rules}, and the result is {key: normalized rules}. Use only on a temporary server.
    """
    found = {}
    for key, words in rules_of.items():
        try:
            client.execute_command("ACL", "SETUSER", "shadow", "reset", *words)
            found[key] = read_users(client)["shadow"]
        except RedisError as error:
            found[key] = f"{REFUSED} {error}"
    return found


def _normalize_rules(words: Iterable[str]) -> str:
    """Return a user's ACL rules as a string that can be compared between servers.

    The rules are sorted, because servers list them in different orders. The default flag sanitize-payload is removed,
    because servers do not always list it.
    """
    return " ".join(sort_rules(word for word in words if word != "sanitize-payload"))


def sort_rules(words: Iterable[str]) -> list[str]:
    """Sort the rules of a line of ACL LIST for comparison. Each selector becomes one element, sorted internally.

    The order of the commands differs between processes of Redis 7.0, also within a selector.
    """
    own, *selectors = " ".join(words).split(" (")
    return sorted([*own.split(), *(f"({' '.join(sorted(each.removesuffix(')').split()))})" for each in selectors)])


# The channel on which Sentinels discover each other.
HELLO_CHANNEL = "__sentinel__:hello"
