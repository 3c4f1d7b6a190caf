"""ACL users and ACL files.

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
from typing import Protocol

from ..host import files, fs, versions
from ..host.errors import Refused
from ..host.findings import Finding
from ..host.quoting import escape_unprintable, quote_shell
from ..host.records import FilePath, Secret
from ..host.safety import HARMLESS, Effect, Hazard, Step
from . import configuration, modes
from .connection import ADMIN_USER, Client, RedisError
from .permissions import Permissions, hash_password, parse_rules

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
# The rules that give a user every key, channel and command. `default` needs them even while it is disabled: Redis 7.0
# and later replay the AOF as that user, and skip the denied commands of a transaction (execCommand in src/multi.c).
FULL_RULES = ("~*", "&*", "+@all")
# Commands that operators commonly deny, and that no AOF contains.
_NEVER_REPLAYED = ("debug", "keys", "module", "monitor", "save", "shutdown")
# In a settings dictionary, a user's key is this prefix plus its name.
KEY = "user "
# Prefixes the server's error message in place of the normalized rules.
REFUSED = "(refused)"
# Appended to the rules of a user whose password is not generated yet, so that they always compare as different.
NO_PASSWORD_SUFFIX = " (without a password)"
# The owner and mode of a password file.
FILE = files.File("", "root", "root", "0600")
CHANGES_ACCESS = Hazard(Effect.BLOCKS_WRITES, safeguard="Only credentials that the inventory revokes stop working.")


@dataclass(frozen=True)
class User:
    """A managed ACL user, with `rules` in ACL syntax."""

    name: str
    rules: str
    # A local service has a random password, which is generated on the host and stored in this root-only file.
    path: FilePath = ""
    # For other users, only the SHA-256 hashes of the passwords are known.
    digests: list[Secret] = field(default_factory=list)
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


def format_declared_comment(users: Iterable[User]) -> str:
    """Return the line of redis.conf that records the users from redis_users, or "" if there are none."""
    names = sorted(user.name for user in users if not user.name.startswith(PREFIX))
    return f"{DECLARED_COMMENT} {' '.join(names)}\n" if names else ""


def read_declared_comment(conf_text: str) -> str:
    """Return the line of format_declared_comment() in a redis.conf, or ""."""
    return next((f"{line}\n" for line in conf_text.split("\n") if line.startswith(DECLARED_COMMENT)), "")


def list_deleted_users(conf_text: str, users: Iterable[User]) -> list[str]:
    """Return the users that an earlier run took from redis_users, and that are not among `users`."""
    recorded = read_declared_comment(conf_text).removeprefix(DECLARED_COMMENT).split()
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


class UserTarget(Protocol):
    """The server or Sentinel whose users the steps change."""

    @property
    def users(self) -> Sequence[User]: ...

    def execute_acl_command(self, *words: str) -> None:
        """Run `ACL words...`. A Sentinel must also save its configuration."""


@dataclass(frozen=True)
class UserStep(Step[object, object, UserTarget]):
    name: str

    def get_user(self, target: UserTarget) -> User:
        return next(user for user in target.users if user.name == self.name)


@dataclass(frozen=True)
class GeneratePassword(UserStep):
    code, hazard = "ACL_GENERATE_PASSWORD", HARMLESS

    def describe(self) -> str:
        return f"generate a password for the user {self.name}"

    def apply(self, target: UserTarget) -> None:
        generate_password(self.get_user(target).path)


@dataclass(frozen=True)
class SetUser(UserStep):
    code, hazard = "ACL_SET_USER", CHANGES_ACCESS

    def describe(self) -> str:
        return f"create or update the user {self.name}"

    def apply(self, target: UserTarget) -> None:
        target.execute_acl_command("SETUSER", self.name, "reset", *build_rules(self.get_user(target)))


@dataclass(frozen=True)
class RemoveUser(UserStep):
    code, hazard = "ACL_REMOVE_USER", CHANGES_ACCESS

    def describe(self) -> str:
        return f"remove the user {self.name}"

    def apply(self, target: UserTarget) -> None:
        target.execute_acl_command("DELUSER", self.name)


def plan_acl_user_changes(wanted: Mapping[str, str], running: Mapping[str, str]) -> list[UserStep]:
    """Return the steps that create, update or remove ACL users so that the `running` settings match `wanted`.

    In both dictionaries, a user's rules are stored under the key "user NAME".
    """
    return [
        SetUser(key[len(KEY) :]) if text else RemoveUser(key[len(KEY) :])
        for key, text in sorted(wanted.items())
        if key.startswith(KEY) and running.get(key, "") != text
    ]


# -- ACL files. With an ACL file, only that file defines the user `default`.
#
# Redis then silently ignores requirepass: a file without a line for `default` allows access without a password,
# although CONFIG GET requirepass still returns one (seen with Redis 7.0 and 8.0; ACLLoadFromFile in src/acl.c).
# The temporary server validates the rules of `default` under this name, so that `default` itself stays usable.
DEFAULT_USER_ALIAS = "cistern-default"
# The channel on which Sentinels discover each other.
HELLO_CHANNEL = "__sentinel__:hello"
# The permissions of `default` if the file has no line for it.
UNRESTRICTED_USER = parse_rules(["on", "nopass", *FULL_RULES])


class Unusable(Refused):
    """An ACL file that is invalid, would lock Cistern out, or would allow access without a password."""


class RulesRejected(Unusable):
    """The installed server rejects ACL rules. There is one Finding for each user."""


def read_acl_file(path: str, user: str | None = None) -> str:
    """Return the text of an ACL file. Raises Unusable if the server, whose OS account is `user`, cannot read it."""
    if reason := files.explain_unreadable(path, user) if user else "":
        raise Unusable(
            Finding(
                "ACL_FILE_PERMISSION_DENIED",
                f"{_format_acl_path_for_message(path)} cannot be read by the server: "
                f"{reason}; set the file's owner to {user} and its mode to 0640",
            )
        )
    try:
        return configuration.read_as_server(path)
    except OSError as error:
        raise Unusable(
            Finding(
                "ACL_FILE_UNREADABLE",
                f"{_format_acl_path_for_message(path)} cannot be read ({error.strerror}), so the server would not "
                "start",
                f"Create the file with a line for the user {DEFAULT}, or remove the aclfile directive",
            )
        ) from error


def _format_acl_path_for_message(path: str) -> str:
    return f"{path} (aclfile in redis_config)"


def parse_default_user(text: str, channels: bool = True) -> Permissions:
    """Return the passwords and permissions of the user `default` in an ACL file or redis.conf.

    If the user is undefined, it is unrestricted. `channels` is whether new users may use all channels
    (acl-pubsub-default).
    """
    found = [words[2:] for words in map(_split_line, text.split("\n")) if _is_default_user_line(words)]
    return parse_rules(found[-1], channels) if found else UNRESTRICTED_USER


def _list_missing_full_rules(words: Sequence[str]) -> list[str]:
    """Return those of FULL_RULES that a user's rules do not grant without an exception. Selectors do not count."""
    root = parse_rules(words).root
    granted = {
        "~*": "*" in root.readable_keys and "*" in root.writable_keys,
        "&*": "*" in root.channels,
        "+@all": root.has_all_commands,
    }
    return [rule for rule in FULL_RULES if not granted[rule]]


def list_revoked_default_rules(running: Sequence[str], conf_text: str, version: str | None) -> list[str]:
    """Return the rules that undo a restriction of the user `default`, whose line of ACL LIST is `running`.

    A restriction of the same kind in an ACL file or an included file is intended, so the user stays as it is. One in
    redis.conf itself comes from CONFIG REWRITE. Raises Unusable or configuration.IncludeUnreadable.
    """
    missing = [rule for rule in _list_missing_full_rules(running) if is_rule_supported(rule, version)]
    if not missing:
        return []
    text = configuration.expand_includes(configuration.remove_directives(conf_text, ("user",)))
    if path := configuration.get_directive_value(text, "aclfile"):
        text = read_acl_file(path)
    declared = [words[2:] for words in map(_split_line, text.split("\n")) if _is_default_user_line(words)]
    intended = _list_missing_full_rules(declared[-1]) if declared else []
    return [rule for rule in missing if rule not in intended]


def validate_default_user(path: str, state: Permissions, mode: str = "") -> None:
    """Raise Unusable if the user `default` has no password, is disabled, or lacks a permission that `mode` needs."""
    remedy = (
        f"add the line `user {DEFAULT} on #<sha256 of redis_password> ~* &* +@all` (without &* before Redis 6.2), or "
        "remove aclfile from redis_config"
    )
    file = _format_acl_path_for_message(path)
    missing = [
        f"the command {name.upper()}"
        for name in modes.list_required_commands(mode)
        if not (state.root.starts_from_all_commands and state.root.allows(name))
    ]
    if modes.get_mode_by_name(mode).has_sentinels and not state.root.allows_channel(HELLO_CHANNEL):
        missing.append(f"the channel {HELLO_CHANNEL}")
    if state.nopass and state.is_enabled:
        problem = f"{file} allows logins as the user {DEFAULT} without a password, regardless of redis_password"
        raise Unusable(Finding("ACL_FILE_DEFAULT_NOPASS", f"{problem}; {remedy}"))
    if not state.is_enabled or not state.digests:
        problem = f"{file} allows no login as the user {DEFAULT}, which Cistern, replicas and Sentinels use"
        raise Unusable(Finding("ACL_FILE_DEFAULT_DISABLED", f"{problem}; {remedy}"))
    if missing:
        problem = f"{file} denies the user {DEFAULT} a required permission ({missing[0]})"
        raise Unusable(Finding("ACL_FILE_DEFAULT_RESTRICTED", f"{problem}; {remedy}"))


def validate_default_user_password(path: str, state: Permissions, password: str) -> None:
    """Raise Unusable if the ACL file that the server is about to load rejects this password for the user `default`."""
    if hash_password(password) not in state.digests:
        raise Unusable(
            Finding(
                "ACL_FILE_PASSWORD_MISMATCH",
                f"The password of the user {DEFAULT} in {_format_acl_path_for_message(path)} differs from "
                "redis_password. Cistern can change that password only while Redis is running with this ACL file",
                "Add #<sha256 of redis_password> to that user's line, or set redis_password to the password in the "
                "file",
            )
        )


def has_conflicting_default_user(text: str, password: str, default_user: bool = True) -> bool:
    """Whether redis.conf would give the ACL user `default` the wrong password, state or rules at the next start.

    `text` is the content of redis.conf. The user should be enabled with `password`, or disabled if `default_user` is
    false. A conflict can arise because CONFIG REWRITE adds a `user default` line, which overrides requirepass.
    """
    state = parse_default_user(text)
    if grant_full_rules_to_default_user(text) != text:
        return True
    if not default_user:
        return state.is_enabled
    matches_password = state.is_enabled and not state.nopass and state.digests == {hash_password(password)}
    return DEFAULT in parse_users(text) and not matches_password


def grant_full_rules_to_default_user(text: str) -> str:
    """Return redis.conf with the missing FULL_RULES added to its line for the user `default`, if it has one."""

    def complete(line: str) -> str:
        words = _split_line(line)
        missing = _list_missing_full_rules(words[2:]) if _is_default_user_line(words) else []
        # Redis 6.0 has no rules for channels.
        missing = [rule for rule in missing if rule != "&*" or "resetchannels" in words]
        return " ".join([*words, *missing]) if missing else line

    return "\n".join(map(complete, text.split("\n")))


def validate_aof_replay(path: str, text: str, users: Iterable[User]) -> None:
    """Raise Unusable if the ACL file `text` denies `default` a write, although other users write to the AOF too."""
    others = {**parse_users(text), **{user.name: build_rules(user) for user in users}}
    has_other_writer = any(
        selector.writable_keys
        for name, words in others.items()
        if name != DEFAULT and name not in (PREFIX + "report", PREFIX + "backup")
        for selector in parse_rules(words).selectors
    )
    root = parse_default_user(text).root
    denied = [
        rule[1:]
        for rule in root.commands
        if rule[1:].partition("|")[0] not in _NEVER_REPLAYED and not root.allows(rule[1:])
    ]
    if has_other_writer and (denied or "*" not in root.writable_keys or "*" not in root.readable_keys):
        raise Unusable(
            Finding(
                "ACL_FILE_DEFAULT_RESTRICTED",
                f"{_format_acl_path_for_message(path)} denies the user {DEFAULT} {', '.join(denied) or 'some keys'}. "
                "Redis replays the AOF with that user's permissions, so a restart would drop such writes from the "
                "transactions of other users",
                f"Give {DEFAULT} the rules `~* +@all`, and move its restricted clients to a user in redis_users",
            )
        )


def validate_no_users_lost(conf: str, users: Iterable[str], path: str) -> None:
    """Raise Unusable if the ACL file lacks users from redis.conf. The server would load only the ACL file."""
    defined = {words[1] for words in map(_split_line, read_acl_file(path).split("\n")) if _is_user_line(words)}
    lost = sorted(set(users) - defined - {DEFAULT})
    if lost:
        raise Unusable(
            Finding(
                "ACL_FILE_USERS_MISSING",
                f"{_format_acl_path_for_message(path)} lacks the user{'s' * (len(lost) > 1)} {', '.join(lost)} "
                f"defined in {conf}. Redis would load only the ACL file; copy the missing users from the output of "
                "ACL LIST to the ACL file",
            )
        )


def validate_rules(wanted: Mapping[str, str], version: str) -> None:
    """Raise RulesRejected if the installed server rejected the ACL rules of any user in the `wanted` settings."""
    errors = []
    for key, text in wanted.items():
        if key.startswith(KEY) and text.startswith(REFUSED):
            name = key.removeprefix(KEY)
            # The reply quotes the rule or the whole selector, which may contain a password or a hash.
            reply = text.removeprefix(f"{REFUSED} ").removeprefix("Error in ACL SETUSER modifier ")
            reason = re.sub(r"(?<=['( ][><#!]).*(?=')", "...", reply).rstrip(".")
            errors.append(
                Finding(
                    "ACL_RULES_REJECTED",
                    f"the installed server ({version}) rejects a rule of the user {name!r}: {reason}",
                    "Correct or remove the rule",
                    "redis_users",
                )
            )
    if errors:
        raise RulesRejected(*errors)


def adjust_user_lines_for_acl_file_change(text: str, previous_path: str | None, path: str | None) -> str:
    """Return the text of redis.conf with its `user` lines adjusted for a change of the aclfile setting.

    * When switching to an ACL file (`path`), remove all `user` lines.
    * When switching away from one (`previous_path`), append that file's `user` lines.
    """
    if path:
        return configuration.remove_directives(text, ("user",))
    if previous_path and fs.exists(previous_path):
        text += "".join(
            line.strip() + "\n" for line in read_acl_file(previous_path).split("\n") if _split_line(line)[0] == "user"
        )
    return text


def replace_managed_users(text: str, users: Sequence[User], former: Collection[str] = ()) -> str:
    """Return the text of an ACL file with the managed users replaced by `users`.

    Use this only for a file that no server uses yet. A running server writes the file itself with ACL SAVE.
    """
    managed = list_managed_users(
        [words[1] for words in map(_split_line, text.split("\n")) if _is_user_line(words)], users, former
    )
    kept = [
        line
        for line in configuration.split_lines(text)
        if not (_is_user_line(_split_line(line)) and _split_line(line)[1] in managed)
    ]
    return "".join(line + "\n" for line in [*kept, *map(format_acl_user_line, users)])


def check_file_mode(path: str) -> list[Finding]:
    """Return a warning if the file is world-readable: its hashes allow offline password guessing."""
    found = fs.stat(path)
    mode = found.st_mode
    # As root, chmod would follow a link that the owner puts in the file's place.
    remedy = quote_shell(
        "setpriv", f"--reuid={found.st_uid}", f"--regid={found.st_gid}", "--clear-groups", "chmod", "o=", path
    )
    problem = f"{path} contains password hashes and is world-readable"
    return [Finding("ACL_FILE_WORLD_READABLE", problem, f"Run: {remedy}").as_warning()] if mode & 0o007 else []


def make_default_user_unrestricted(text: str) -> str:
    """Return a copy of an ACL file in which `default` needs no password, so that a test server can be queried.

    The original `default` line is renamed instead of removed, so that errors have the original line numbers.
    """
    lines = []
    for line in text.split("\n"):
        words = _split_line(line)
        lines.append(" ".join(["user", DEFAULT_USER_ALIAS, *words[2:]]) if _is_default_user_line(words) else line)
    return "\n".join([*lines, f"user {DEFAULT} on nopass ~* +@all", ""])


def raise_acl_errors(output: str, temporary_path: str, path: str) -> None:
    """Raise Unusable if the Redis server that test-loaded the ACL file (copied to `temporary_path`) logged errors."""
    found = re.search(r"because of ACL errors: (.*?)( WARNING: ACL errors detected.*)?$", output, re.MULTILINE)
    if found:
        words = found[1].replace(temporary_path, path).replace(DEFAULT_USER_ALIAS, DEFAULT).strip(" .")
        raise Unusable(
            Finding(
                "ACL_FILE_REJECTED", f"Redis rejects {_format_acl_path_for_message(path)} and would not start: {words}"
            )
        )


def _split_line(line: str) -> list[str]:
    """Split a line at spaces. ACL files have no quoting and no comments (ACLLoadFromFile in src/acl.c)."""
    return line.strip(" \t\r\n").split(" ")


def _is_user_line(words: Sequence[str]) -> bool:
    return words[0] == "user" and bool(words[1:])


def _is_default_user_line(words: list[str]) -> bool:
    return words[:2] == ["user", DEFAULT]
