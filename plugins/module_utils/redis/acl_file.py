"""Parse and validate ACL files. With an ACL file, only that file defines the user `default`.

Redis then silently ignores requirepass: a file without a line for `default` allows access without a password, although
CONFIG GET requirepass still returns one (seen with Redis 7.0 and 8.0; ACLLoadFromFile in src/acl.c).
"""

import hashlib
import re
import shlex

from ..host import files, fs
from ..host.errors import Refused
from ..host.findings import Finding
from . import commands, include, modes
from . import conf as redis_conf
from . import users as redis_users

USER = redis_users.DEFAULT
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
        return include.read_as_server(path)
    except OSError as error:
        raise Unusable(
            Finding(
                "ACL_FILE_UNREADABLE",
                f"{_format_acl_path_for_message(path)} cannot be read ({error.strerror}), so the server would not "
                "start",
                f"Create the file with a line for the user {USER}, or remove the aclfile directive",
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
        f"add the line `user {USER} on #<sha256 of redis_password> ~* &* +@all` (without &* before Redis 6.2), or "
        "remove aclfile from redis_config"
    )
    missing = [
        f"the command {name.upper()}"
        for name in commands.list_required_commands(mode)
        if not _is_command_allowed(state, name)
    ]
    if modes.get_mode_by_name(mode).has_sentinels and not state["channels"] & {"*", HELLO_CHANNEL, "__sentinel__:*"}:
        missing.append(f"the channel {HELLO_CHANNEL}")
    if state["nopass"] and state["on"]:
        problem = (
            f"[ACL_FILE_DEFAULT_NOPASS] {_format_acl_path_for_message(path)} allows logins as the user {USER} without "
            "a password, regardless of redis_password"
        )
    elif not state["on"] or not state["digests"]:
        problem = (
            f"[ACL_FILE_DEFAULT_DISABLED] {_format_acl_path_for_message(path)} allows no login as the user {USER}, "
            "which Cistern, replicas and Sentinels use"
        )
    elif missing:
        problem = (
            f"[ACL_FILE_DEFAULT_RESTRICTED] {_format_acl_path_for_message(path)} denies the user {USER} a required "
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
                f"The password of the user {USER} in {_format_acl_path_for_message(path)} differs from "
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
    lost = sorted(set(users) - defined - {USER})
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
        if key.startswith(redis_users.KEY) and text.startswith(redis_users.REFUSED):
            name, problem = key[len(redis_users.KEY) :], re.sub("^.*ACL SETUSER modifier ", "", text)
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
        return redis_conf.remove_directives(text, ("user",))
    if previous_path and fs.exists(previous_path):
        text += "".join(
            line.strip() + "\n" for line in read_acl_file(previous_path).split("\n") if _split_line(line)[0] == "user"
        )
    return text


def replace_managed_users(text, users, former=()):
    """Return the text of an ACL file with the managed users replaced by `users`.

    Use this only for a file that no server uses yet. A running server writes the file itself with ACL SAVE.
    """
    managed = redis_users.list_managed_users(
        [words[1] for words in map(_split_line, text.split("\n")) if _is_user_line(words)], users, former
    )
    kept = [
        line
        for line in redis_conf.split_lines(text)
        if not (_is_user_line(_split_line(line)) and _split_line(line)[1] in managed)
    ]
    return "".join(line + "\n" for line in [*kept, *map(redis_users.format_acl_user_line, users)])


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
    return "\n".join([*lines, f"user {USER} on nopass ~* +@all", ""])


def raise_acl_errors(output, temporary_path, path):
    """Raise Unusable if the Redis server that test-loaded the ACL file (copied to `temporary_path`) logged errors."""
    found = re.search(r"because of ACL errors: (.*?)( WARNING: ACL errors detected.*)?$", output, re.MULTILINE)
    if found:
        words = found[1].replace(temporary_path, path).replace(DEFAULT_USER_ALIAS, USER).strip(" .")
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
    return words[:2] == ["user", USER]
