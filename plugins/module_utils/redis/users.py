"""Users that a run makes on a server: programs of its machine, and those that the inventory declares.

A user is {name, rules, path, digests}: the rules in the server's own spelling, and for a program of the machine the
file with its password, which is made here at random and is root's alone. Of any other the SHA-256 of its passwords is
known, and nothing else. A user of another name stays, unless it is one of the `former` users.
"""

import hashlib
import os
import secrets
import shutil

from ansible_collections.cistern.core.plugins.module_utils.host import files, folders
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import conf as redis_conf
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import ADMIN_USER

# What a module takes of a user.
OPTIONS = {
    "name": {"type": "str", "required": True},
    "rules": {"type": "str", "required": True},
    "path": {"type": "path", "default": ""},
    "digests": {"type": "list", "elements": "str", "default": [], "no_log": True},
}
# A user that is called so is ours, and goes when nobody wants it any more.
PREFIX = "cistern-"
# As whom the toolkit logs in where `default` is off; it has the same password.
ADMIN = ADMIN_USER
# Replicas and nodes of a cluster, and Sentinels, there.
REPLICA, SENTINEL = PREFIX + "replica", PREFIX + "sentinel"
# Among the former users: every one that is not wanted.
ALL = "*"
# The one as whom the toolkit, replicas and Sentinels log in; redis_password is its own.
DEFAULT = "default"
# What it is where nobody may be it. Redis 6.0 asks for its rights when a client logs in by HELLO, as the newer ones of
# redis-py do (ACLCheckCommandPerm in src/acl.c).
CLOSED = "off +hello"
# In a mapping of settings, a user stands under this and its name.
KEY = "user "
# What a server makes of rules that it does not take, before its own words.
REFUSED = "(refused)"
# Beside the rules of a user whose password has still to be made, so that they equal nobody's.
NOBODY = " (without a password)"
FILE = {"owner": "root", "group": "root", "mode": "0600"}


def password(path):
    """Return the password in a file, '' where there is none yet."""
    found = files.observe([path])[path]
    return found["text"].strip() if found else ""


def missing(users):
    """Return the users whose password is not there, or is another's to read."""
    programs = [user for user in users if user["path"]]
    found = files.observe([user["path"] for user in programs])
    return [
        user["name"]
        for user in programs
        if not password(user["path"]) or files.differs({**FILE, "path": user["path"]}, found[user["path"]])
    ]


def make(path):
    """Make the password where there is none. Two instances of a machine may do so at once: the first one's counts."""
    folders.make(os.path.dirname(path))
    if os.path.exists(path) and not password(path):
        os.unlink(path)
    if not os.path.exists(path):
        new = f"{path}.{os.getpid()}"
        files.write({**FILE, "path": new, "content": secrets.token_hex(32) + "\n"})
        try:
            os.link(new, path)
        except FileExistsError:
            pass
        finally:
            os.unlink(new)
    shutil.chown(path, FILE["owner"], FILE["group"])
    os.chmod(path, int(FILE["mode"], 8))


def rules(user):
    """Return the words that make a user what it should be, for a server and for its file."""
    text = password(user["path"]) if user["path"] else ""
    digests = [hashlib.sha256(text.encode()).hexdigest()] if text else user.get("digests", [])
    return ["on", *[f"#{digest}" for digest in digests], *user["rules"].split()]


def of_version(users, version):
    """Return the users as a server of this version takes them: before 6.2 there are no rules of channels."""
    if not version or redis_server.series(version) >= [6, 2]:
        return users
    return [
        {**user, "rules": " ".join(word for word in user["rules"].split() if word[:1] != "&" and word != "allchannels")}
        for user in users
    ]


def line(user):
    """Return the line of a server's file."""
    return " ".join(["user", user["name"], *rules(user)])


def ours(names, users, former=()):
    """Return the names that a run decides about: those it wants, those it wanted once, and the former ones."""
    gone = {name for name in names if name.startswith(PREFIX) or name in former or ALL in former}
    return sorted((gone | {user["name"] for user in users}) - {DEFAULT})


def in_file(text):
    """Return {name: words} of the users in the text of a file."""
    return {args[0]: args[1:] for key, args, _line in redis_conf.directives(text) if key == "user" and args}


def of_server(client):
    """Return {name: meaning} of the users that a server has."""
    found = {}
    for entry in client.execute_command("ACL", "LIST"):
        _user, name, *words = entry.split()
        found[name] = _meaning(words)
    return found


def meanings(client, rules_of):
    """Return what a server makes of {key: rules}. It must be a shadow: each becomes its user for a moment."""
    found = {}
    for key, words in rules_of.items():
        try:
            client.execute_command("ACL", "SETUSER", "shadow", "reset", *words)
            found[key] = of_server(client)["shadow"]
        except redis_server.RedisError as error:
            found[key] = f"{REFUSED} {error}"
    return found


def _meaning(words):
    """The server lists commands in an order that differs between its processes, and not always what is the default."""
    return " ".join(sorted(word for word in words if word != "sanitize-payload"))


def differ(wanted, running):
    """Return the steps that make users of a running server so; both are mappings that hold users under KEY."""
    return [
        {"do": "user" if text else "remove user", "name": key[len(KEY) :]}
        for key, text in sorted(wanted.items())
        if key.startswith(KEY) and running.get(key, "") != text
    ]


def apply(step, users, client):
    """Take one step about a user."""
    user: dict = next((each for each in users if each["name"] == step["name"]), {})
    if step["do"] == "make password":
        make(user["path"])
    elif step["do"] == "user":
        client.execute_command("ACL", "SETUSER", step["name"], "reset", *rules(user))
    else:
        client.execute_command("ACL", "DELUSER", step["name"])
