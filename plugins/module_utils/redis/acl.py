"""The ACL users that Cistern manages: those of local services, and those declared in the inventory.

A user is {name, rules, path, digests}, with `rules` in ACL syntax. A local service has a random password, generated on
the host and stored in the root-only file `path`. For other users, only the SHA-256 hashes of the passwords are known.
Unmanaged users are kept unless they are listed in `former`.
"""

from __future__ import annotations

import hashlib
import os
import re
import secrets
import shlex

from ..host import files, fs
from ..host.errors import Refused
from ..host.findings import Finding
from . import configuration, modes, runtime
from .connection import ADMIN_USER, RedisError

# The argument spec of a user.
OPTIONS = {
    "name": {"type": "str", "required": True},
    "rules": {"type": "str", "required": True},
    "path": {"type": "path", "default": ""},
    "digests": {"type": "list", "elements": "str", "default": [], "no_log": True},
}
# Users with this prefix belong to Cistern and are removed when no longer needed.
PREFIX = "cistern-"
# The user that Cistern logs in as when `default` is disabled. It has the same password.
ADMIN = ADMIN_USER
# The users of replicas, cluster nodes and Sentinels when `default` is disabled.
REPLICA, SENTINEL = PREFIX + "replica", PREFIX + "sentinel"
# In the list of users to remove, matches every undeclared user.
ALL = "*"
# Cistern, replicas and Sentinels normally log in as this user, with redis_password.
DEFAULT = "default"
# The rules of a disabled `default` user. Redis 6.0 checks its permissions when a client logs in with HELLO, as recent
# versions of redis-py do (ACLCheckCommandPerm in src/acl.c).
DISABLED_RULES = "off +hello"
# In a settings dictionary, a user's key is this prefix plus its name.
KEY = "user "
# Prefixes the server's error message in place of the normalized rules.
REFUSED = "(refused)"
# Appended to the rules of a user whose password is not generated yet, so that they always compare as different.
NO_PASSWORD_SUFFIX = " (without a password)"
FILE = {"owner": "root", "group": "root", "mode": "0600"}


def read_password(path):
    """Return the password in a file, or "" if the file does not exist."""
    found = files.read_file_states([path])[path]
    return found["text"].strip() if found else ""


def list_users_needing_password_file(users):
    """Return the names of service users whose password file is missing or has the wrong owner or mode."""
    programs = [user for user in users if user["path"]]
    found = files.read_file_states([user["path"] for user in programs])
    return [
        user["name"]
        for user in programs
        if not read_password(user["path"])
        or files.list_differences({**FILE, "path": user["path"]}, found[user["path"]])
    ]


def generate_password(path):
    """Generate a password file if it is missing. If two instances on a host race, the first password wins."""
    fs.makedirs(os.path.dirname(path))
    if fs.exists(path) and not read_password(path):
        fs.unlink(path)
    if not fs.exists(path):
        new = f"{path}.{os.getpid()}"
        files.write_managed_file({**FILE, "path": new, "content": secrets.token_hex(32) + "\n"})
        try:
            fs.link(new, path)
        except FileExistsError:
            pass
        finally:
            fs.unlink(new)
    fs.set_attributes(path, fs.get_owner(FILE["owner"], FILE["group"]), int(FILE["mode"], 8))


def build_rules(user):
    """Return a user's rules and password hashes as a list, for ACL SETUSER or a configuration line."""
    text = read_password(user["path"]) if user["path"] else ""
    digests = [hashlib.sha256(text.encode()).hexdigest()] if text else user.get("digests", [])
    return ["on", *[f"#{digest}" for digest in digests], *user["rules"].split()]


def remove_unsupported_acl_rules(users, version):
    """Return the ACL users without the rules that this Redis version lacks. Channel rules require Redis 6.2."""
    if not version or runtime.parse_major_minor_version(version) >= [6, 2]:
        return users
    return [
        {**user, "rules": " ".join(word for word in user["rules"].split() if word[:1] != "&" and word != "allchannels")}
        for user in users
    ]


def format_acl_user_line(user):
    """Return the user's line for redis.conf or an ACL file."""
    return " ".join(["user", user["name"], *build_rules(user)])


def list_managed_users(names, users, former=()):
    """Return the names of the ACL users that Cistern must create, update or remove. `default` is never included.

    * users: the users that should exist, each a dict with a `name`. All are included.
    * names: the names of the existing users. Those that start with "cistern-" are included.
    * former: the names of further users to remove if they exist. The name "*" stands for all existing users.
    """
    removable = {name for name in names if name.startswith(PREFIX) or name in former or ALL in former}
    return sorted((removable | {user["name"] for user in users}) - {DEFAULT})


def parse_users(text):
    """Return {name: list of rules} for the user lines in a configuration."""
    return {args[0]: args[1:] for key, args, _line in configuration.parse_directives(text) if key == "user" and args}


def read_users(client):
    """Return {name: normalized rules} for a server's users."""
    found = {}
    for entry in client.execute_command("ACL", "LIST"):
        _user, name, *words = entry.split(" ")
        found[name] = _normalize_rules(words)
    return found


def normalize_acl_rules_on_server(client, rules_of):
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


def _normalize_rules(words):
    """Return a user's ACL rules as a string that can be compared between servers.

    The rules are sorted, because servers list them in different orders. The default flag sanitize-payload is removed,
    because servers do not always list it.
    """
    return " ".join(sorted(word for word in words if word != "sanitize-payload"))


def plan_acl_user_changes(wanted, running):
    """Return the steps that create, update or remove ACL users so that the `running` settings match `wanted`.

    In both dictionaries, a user's rules are stored under the key "user NAME".
    """
    return [
        {"do": "user" if text else "remove user", "name": key[len(KEY) :]}
        for key, text in sorted(wanted.items())
        if key.startswith(KEY) and running.get(key, "") != text
    ]


def apply_acl_user_step(step, users, client):
    """Apply a step that creates, changes or removes a user, or generates its password."""
    user: dict = next((each for each in users if each["name"] == step["name"]), {})
    if step["do"] == "make password":
        generate_password(user["path"])
    elif step["do"] == "user":
        client.execute_command("ACL", "SETUSER", step["name"], "reset", *build_rules(user))
    else:
        client.execute_command("ACL", "DELUSER", step["name"])


# -- Parse and validate ACL files. With an ACL file, only that file defines the user `default`.
#
# Redis then silently ignores requirepass: a file without a line for `default` allows access without a password, although
# CONFIG GET requirepass still returns one (seen with Redis 7.0 and 8.0; ACLLoadFromFile in src/acl.c).
# The temporary server validates the rules of `default` under this name, so that `default` itself stays usable.
DEFAULT_USER_ALIAS = "cistern-default"
DISABLED_USER = {
    "on": False,
    "nopass": False,
    "digests": set(),
    "commands": False,
    "denied": set(),
    "granted": set(),
    "channels": set(),
}
# The state of `default` if the file has no line for it.
UNRESTRICTED_USER = {**DISABLED_USER, "on": True, "nopass": True, "commands": True, "channels": {"*"}}
# ACL categories that contain no command required by a deployment.
DATA_CATEGORIES = ("bitmap", "geo", "hash", "hyperloglog", "list", "set", "sortedset", "stream", "string")
# The channel on which Sentinels discover each other.
HELLO_CHANNEL = "__sentinel__:hello"


class Unusable(Refused):
    """An ACL file that is invalid, would lock Cistern out, or would allow access without a password."""


def hash_password(password):
    return hashlib.sha256(password.encode()).hexdigest()


def read_acl_file(path, user=None):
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


def _format_acl_path_for_message(path):
    return f"{path} (aclfile in redis_config)"


def parse_default_user(text, channels=True):
    """Return the passwords and permissions of the user `default` in an ACL file or redis.conf.

    If the user is undefined, it is unrestricted. `channels` is whether new users may use all channels
    (acl-pubsub-default). The result has these keys:

    * on, nopass: the ACL flags
    * digests: the password hashes
    * commands: whether the rules start from +@all
    * denied: the commands and categories that the rules remove after +@all
    * granted: the commands and categories that the rules add after the last removal of a category
    * channels: the allowed channel patterns
    """
    found = [words[2:] for words in map(_split_line, text.split("\n")) if _is_default_user_line(words)]
    return parse_rules(found[-1], channels) if found else dict(UNRESTRICTED_USER)


def parse_rules(words, channels=True):
    """Return the passwords and permissions that a list of ACL rules gives a user, as ACLSetUser in src/acl.c does."""
    initial = {**DISABLED_USER, "channels": {"*"} if channels else set()}
    state, in_selector = initial, False
    for word in words:
        in_selector |= word.startswith("(")
        if word == "reset":
            state = initial
        elif not in_selector:
            state = {**state, **_apply_rule(word, state)}
        in_selector &= not word.endswith(")")
    return state


def _apply_rule(word, state):
    """Return the fields of an ACL user's state that one rule changes, with their new values."""
    lower, rest, change = word.lower(), word[1:], {}
    if lower in ("on", "off"):
        change = {"on": lower == "on"}
    elif lower in ("nopass", "resetpass"):
        change = {"nopass": lower == "nopass", "digests": set()}
    elif lower in ("+@all", "allcommands", "-@all", "nocommands"):
        change = {"commands": lower in ("+@all", "allcommands"), "denied": set(), "granted": set()}
    elif lower in ("allchannels", "resetchannels"):
        change = {"channels": {"*"} if lower == "allchannels" else set()}
    elif word[:1] == "&":
        change = {"channels": state["channels"] | {rest}}
    elif word[:1] in (">", "#"):
        change = {"nopass": False, "digests": state["digests"] | {hash_password(rest) if word[0] == ">" else rest}}
    elif word[:1] in ("<", "!"):
        change = {"digests": state["digests"] - {hash_password(rest) if word[0] == "<" else rest}}
    elif word[:1] in ("+", "-"):
        names, denied, granted = {lower[1:].split("|")[0]}, state["denied"], state["granted"]
        if word[0] == "+":
            change = {"denied": denied - names, "granted": granted | names}
        else:
            change = {"denied": denied | names, "granted": set() if word[1:2] == "@" else granted - names}
    return change


def validate_default_user(path, state, mode=""):
    """Raise Unusable if the user `default` has no password, is disabled, or lacks a permission that `mode` needs."""
    remedy = (
        f"add the line `user {DEFAULT} on #<sha256 of redis_password> ~* &* +@all` (without &* before Redis 6.2), or "
        "remove aclfile from redis_config"
    )
    missing = [
        f"the command {name.upper()}"
        for name in modes.list_required_commands(mode)
        if not _is_command_allowed(state, name)
    ]
    if modes.get_mode_by_name(mode).has_sentinels and not state["channels"] & {"*", HELLO_CHANNEL, "__sentinel__:*"}:
        missing.append(f"the channel {HELLO_CHANNEL}")
    if state["nopass"] and state["on"]:
        problem = (
            f"[ACL_FILE_DEFAULT_NOPASS] {_format_acl_path_for_message(path)} allows logins as the user {DEFAULT} without "
            "a password, regardless of redis_password"
        )
    elif not state["on"] or not state["digests"]:
        problem = (
            f"[ACL_FILE_DEFAULT_DISABLED] {_format_acl_path_for_message(path)} allows no login as the user {DEFAULT}, "
            "which Cistern, replicas and Sentinels use"
        )
    elif missing:
        problem = (
            f"[ACL_FILE_DEFAULT_RESTRICTED] {_format_acl_path_for_message(path)} denies the user {DEFAULT} a required "
            f"permission ({missing[0]})"
        )
    else:
        return
    raise Unusable(f"{problem}; {remedy}")


def _is_command_allowed(state, name):
    categories = {each[1:] for each in state["denied"] if each[:1] == "@"}
    is_denied = name in state["denied"] or categories - set(DATA_CATEGORIES) and name not in state["granted"]
    return state["commands"] and not is_denied


def validate_default_user_password(path, state, password):
    """Raise Unusable if the ACL file that the server is about to load rejects this password for the user `default`."""
    if hash_password(password) not in state["digests"]:
        raise Unusable(
            Finding(
                "ACL_FILE_PASSWORD_MISMATCH",
                f"The password of the user {DEFAULT} in {_format_acl_path_for_message(path)} differs from "
                "redis_password. Cistern can change that password only while Redis is running with this ACL file",
                "Add #<sha256 of redis_password> to that user's line, or set redis_password to the password in the "
                "file",
            )
        )


def has_conflicting_default_user(text, password, default_user=True):
    """Whether redis.conf would give the ACL user `default` the wrong password or on/off state at the next start.

    `text` is the content of redis.conf. The user should be enabled with `password`, or disabled if `default_user` is
    false. A conflict can arise because CONFIG REWRITE adds a `user default` line, which overrides requirepass.
    """
    state = parse_default_user(text)
    if not default_user:
        return state["on"]
    matches_password = state["on"] and not state["nopass"] and state["digests"] == {hash_password(password)}
    return any(_is_default_user_line(_split_line(line)) for line in text.split("\n")) and not matches_password


def validate_no_users_lost(conf, users, path):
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


def validate_rules(wanted, version):
    """Raise Unusable if the installed server rejected the ACL rules of a user in the `wanted` settings."""
    for key, text in wanted.items():
        if key.startswith(KEY) and text.startswith(REFUSED):
            name, problem = key[len(KEY) :], re.sub("^.*ACL SETUSER modifier ", "", text)
            raise Unusable(
                Finding(
                    "ACL_RULES_REJECTED",
                    f"Redis {version} rejects the rules of {name}: {problem}",
                    subject="redis_users",
                )
            )


def adjust_user_lines_for_acl_file_change(text, previous_path, path):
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


def replace_managed_users(text, users, former=()):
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


def check_file_mode(path):
    """Return a warning if the file is world-readable: its hashes allow offline password guessing."""
    found = fs.stat(path)
    mode = found.st_mode
    # As root, chmod would follow a link that the owner puts in the file's place.
    remedy = shlex.join(
        ["setpriv", f"--reuid={found.st_uid}", f"--regid={found.st_gid}", "--clear-groups", "chmod", "o=", path]
    )
    return (
        [f"[ACL_FILE_WORLD_READABLE] {path} contains password hashes and is world-readable. Run: {remedy}"]
        if mode & 0o007
        else []
    )


def make_default_user_unrestricted(text):
    """Return a copy of an ACL file in which `default` needs no password, so that a test server can be queried.

    The original `default` line is renamed instead of removed, so that errors have the original line numbers.
    """
    lines = []
    for line in text.split("\n"):
        words = _split_line(line)
        lines.append(" ".join(["user", DEFAULT_USER_ALIAS, *words[2:]]) if _is_default_user_line(words) else line)
    return "\n".join([*lines, f"user {DEFAULT} on nopass ~* +@all", ""])


def raise_acl_errors(output, temporary_path, path):
    """Raise Unusable if the Redis server that test-loaded the ACL file (copied to `temporary_path`) logged errors."""
    found = re.search(r"because of ACL errors: (.*?)( WARNING: ACL errors detected.*)?$", output, re.MULTILINE)
    if found:
        words = found[1].replace(temporary_path, path).replace(DEFAULT_USER_ALIAS, DEFAULT).strip(" .")
        raise Unusable(
            Finding(
                "ACL_FILE_REJECTED", f"Redis rejects {_format_acl_path_for_message(path)} and would not start: {words}"
            )
        )


def _split_line(line):
    """Split a line at spaces. ACL files have no quoting and no comments (ACLLoadFromFile in src/acl.c)."""
    return line.strip(" \t\r\n").split(" ")


def _is_user_line(words):
    return words[0] == "user" and bool(words[1:])


def _is_default_user_line(words):
    return words[:2] == ["user", DEFAULT]
