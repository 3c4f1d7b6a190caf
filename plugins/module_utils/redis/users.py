"""The ACL users that Cistern manages: those of local services, and those declared in the inventory.

A user is {name, rules, path, digests}, with `rules` in ACL syntax. A local service has a random password, generated on
the host and stored in the root-only file `path`. For other users, only the SHA-256 hashes of the passwords are known.
Unmanaged users are kept unless they are listed in `former`.
"""

import hashlib
import os
import secrets

from ..host import files, fs
from . import client as redis_server
from . import conf
from .connection import ADMIN_USER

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
    if not version or redis_server.parse_major_minor_version(version) >= [6, 2]:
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
    return {args[0]: args[1:] for key, args, _line in conf.parse_directives(text) if key == "user" and args}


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
        except redis_server.RedisError as error:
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
