#!/usr/bin/python
"""Tell who may do what on a Redis instance, and what was refused or called there."""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_default
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import commands as redis_commands
from ansible_collections.cistern.core.plugins.module_utils.redis import connected
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import LibraryMissing, pairs

DOCUMENTATION = r"""
module: redis_audit
short_description: Tell who may do what on a Redis instance
description:
  - Reads its users, who of them is connected, what it refused (C(ACL LOG)), which commands it was sent
    (C(INFO commandstats)) and what held it up (C(LATENCY LATEST)). It changes nothing, and returns no password.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  addresses: {description: Where it listens; the first is used., type: list, elements: str, required: true}
  port: {description: Its port., type: int, required: true}
  password: {description: Password of the user C(default)., type: str, required: true}
  rules:
    description: What an application needs of the cache, to tell which commands it would lose; empty tells nothing.
    type: str
    default: ''
"""
EXAMPLES = r"""
- name: Look at the users of an instance
  cistern.core.redis_audit: {addresses: [127.0.0.1], port: 6379, password: "{{ redis_password }}"}
"""
RETURN = r"""
users:
  description: "Each with C(name), whether it is C(on) and C(open) to everybody, its C(rules), and who is C(connected)."
  type: list
  returned: success
refused:
  description: "What was refused: C(user), C(reason), C(what), C(count) and C(from)."
  type: list
  returned: success
calls:
  description: Commands and how often they were sent, without administration and what every client may send.
  type: dict
  returned: success
loses: {description: Commands that were sent and that O(rules) do not allow., type: dict, returned: success}
latency: {description: "Events that held it up, and for how many milliseconds.", type: dict, returned: success}
"""

SPEC = {
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "rules": {"type": "str", "default": ""},
}


def users(client):
    """Return the users, without their passwords."""
    there = connected.by_user(client)
    found = []
    for entry in client.execute_command("ACL", "LIST"):
        _user, name, *words = entry.split()
        rules = " ".join(
            word for word in words if word[:1] != "#" and word not in ("on", "off", "nopass", "sanitize-payload")
        )
        state = {"on": "on" in words, "open": "on" in words and "nopass" in words}
        found.append({"name": name, **state, "rules": rules, "connected": there.get(name, [])})
    return found


def refused(client):
    """Return what the server has refused since its start, as far as it remembers."""
    found = []
    for entry in map(pairs, client.execute_command("ACL", "LOG", "128")):
        info = dict(word.partition("=")[::2] for word in entry["client-info"].split())
        address = info.get("addr", "").rpartition(":")[0]
        about = {"user": entry["username"], "reason": entry["reason"], "what": entry["object"]}
        found.append({**about, "count": int(entry["count"]), "from": address})
    return found


def calls(client):
    """Return {command: calls} of all that was sent but administration: a server does not tell by whom."""
    found = {name[len("cmdstat_") :].lower(): each["calls"] for name, each in client.info("commandstats").items()}
    # one that was refused each time was never called
    return {name: count for name, count in found.items() if count and _whole(name) not in redis_commands.ADMINISTRATION}


def _whole(name):
    return name.partition("|")[0]


def beyond(sent, may):
    """Return what was sent and is not among these commands."""
    return {name: count for name, count in sent.items() if not {name, _whole(name)} & may}


def allowed(client, rules):
    """Return the commands that a user with these rules may send; a later word counts for more (src/acl.c)."""
    found: set = set()
    for word in rules.split():
        if word[:1] not in "+-":
            continue
        name = word[1:]
        names = set(client.execute_command("ACL", "CAT", name[1:])) if name.startswith("@") else {name}
        found = found | names if word[0] == "+" else found - names
    return found


def main():
    os.umask(0o022)  # the session's may keep the server from what is made for it
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    try:
        client = redis_server.connect(params["addresses"][:1], [params["port"]], [params["password"]])
        sent, may = calls(client), allowed(client, params["rules"])
        latency = {event[0]: event[3] for event in client.execute_command("LATENCY", "LATEST")}
        module.exit_json(
            changed=False,
            users=users(client),
            refused=refused(client),
            calls=beyond(sent, allowed(client, redis_commands.CLIENTS)),
            loses=beyond(sent, may) if may else {},
            latency=latency,
        )
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    except (redis_server.RedisError, redis_server.WrongPassword, OSError) as error:
        module.fail_json(msg=with_default("[REDIS_AUDIT_FAILED]", error))


if __name__ == "__main__":
    main()
