#!/usr/bin/python
"""Change the passwords of a Redis instance while clients still have the old ones."""

import os
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.host import files, safety
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_default
from ansible_collections.cistern.core.plugins.module_utils.host.converge import converge
from ansible_collections.cistern.core.plugins.module_utils.redis import acl_file as redis_acl_file
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import conf as redis_conf
from ansible_collections.cistern.core.plugins.module_utils.redis import connected
from ansible_collections.cistern.core.plugins.module_utils.redis import users as redis_users
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import LibraryMissing, pairs

DOCUMENTATION = r"""
module: redis_password
short_description: Change the passwords of a Redis instance while clients still have the old ones
description:
  - V(accept) lets each user in by the password that the inventory has beside the one that it had. V(use) has the
    instance use the new one towards its primary, which has to accept it by then. All of it lasts over a restart.
    M(cistern.core.redis_config) ends it, which leaves the new ones.
  - V(wait) waits for clients that have an old one. By which of two somebody came no server can say, so it takes the
    whole time, unless every application was restarted with the new one; then until nobody is left who came before.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.redis_connection.users
options:
  conf: {description: "Path of its redis.conf, which has the old password.", type: path, required: true}
  addresses: {description: Where it listens; the first is used., type: list, elements: str, required: true}
  port: {description: Its port., type: int, required: true}
  password: {description: The new password of the toolkit., type: str, required: true}
  link_password: {description: "The new one towards a primary, that of O(password) unless it is written.", type: str}
  default_user: {description: Whether C(default) may log in., type: bool, default: true}
  phase: {description: What is done., type: str, choices: [accept, use, wait], default: accept}
  known: {description: "For how many seconds clients have known the new ones, in V(wait).", type: float, default: 0}
  seconds: {description: For how long to wait., type: int, default: 300}
  restarted: {description: "Whether every application was restarted, in V(wait).", type: bool, default: false}
"""
EXAMPLES = r"""
- name: Accept the new password
  cistern.core.redis_password:
    conf: /etc/redis/redis.conf
    addresses: [127.0.0.1]
    port: 6379
    password: "{{ redis_password }}"
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done, in order.", type: list, returned: always}
former: {description: Users who are let in by a password that the inventory lacks., type: list, returned: always}
phases: {description: Later phases that have something to do., type: list, returned: with phase accept}
left: {description: Clients that came before the new ones were known., type: list, returned: with phase wait}
"""

SPEC = {
    "conf": {"type": "path", "required": True},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "link_password": {"type": "str", "no_log": True},
    "default_user": {"type": "bool", "default": True},
    "users": {"type": "list", "elements": "dict", "default": [], "options": redis_users.OPTIONS},
    "phase": {"type": "str", "choices": ["accept", "use", "wait"], "default": "accept"},
    "known": {"type": "float", "default": 0},
    "seconds": {"type": "int", "default": 300},
    "restarted": {"type": "bool", "default": False},
}
MESSAGES = {
    "create user": "[ACL_CREATE_USER] create the user {name}",
    "add password": "[ACL_ADD_PASSWORD] accept the new password of {name} in addition to the old one",
    "set masterauth": "[REDIS_SET_REPLICATION_PASSWORD] use the new password for replication",
}
STEP_HAZARDS = {
    "create user": safety.HARMLESS,
    "add password": safety.HARMLESS,
    "set masterauth": safety.Hazard(
        safety.Effect.REDUCES_DURABILITY, safeguard="All members accept the new password in an earlier phase."
    ),
}
# CLIENT LIST, flags: who looks on is no application.
MONITOR = "O"
FAILURES = (redis_server.RedisError, redis_server.WrongPassword, OSError, RuntimeError)


def connect(params, text):
    """Return a client of the instance, whichever of the passwords it takes; `text` is its redis.conf."""
    ports = [int(redis_conf.value(text, name, 0)) for name in ("port", "tls-port")]
    passwords = [redis_conf.value(text, "requirepass", ""), redis_conf.value(text, "masterauth", "")]
    return redis_server.connect(
        params["addresses"][:1], [port for port in [*ports, params["port"]] if port], [params["password"], *passwords]
    )


def wanted(params):
    """Return the users whose passwords the inventory has; programs of the machine make their own."""
    default = {"name": redis_users.DEFAULT, "rules": "", "digests": [redis_acl_file.digest(params["password"])]}
    users = redis_users.of_version(params["users"], redis_server.installed_version())
    return [*([default] if params["default_user"] else []), *(user for user in users if not user["path"])]


def accepted(client):
    """Return {name: digests} of the users that the server has."""
    there = redis_users.of_server(client)
    return {name: {word[1:] for word in text.split() if word[:1] == "#"} for name, text in there.items()}


def former(client, params):
    """Return the names of users who are let in by a password that the inventory lacks."""
    there = accepted(client)
    return [user["name"] for user in wanted(params) if there.get(user["name"], set()) - {*user["digests"]}]


def plan(client, params):
    """Return the remaining steps of the phase, each with its Redis command."""
    if params["phase"] == "use":
        link_password = params["link_password"] or params["password"]
        there = pairs(client.execute_command("CONFIG", "GET", "masterauth"))["masterauth"]
        command = ["CONFIG", "SET", "masterauth", link_password]
        return [{"do": "set masterauth", "command": command}] if there != link_password else []
    there, steps = accepted(client), []
    for user in wanted(params):
        name, new = user["name"], [f"#{each}" for each in user["digests"] if each not in there.get(user["name"], ())]
        if name not in there:
            command = ["ACL", "SETUSER", name, *redis_users.rules(user)]
            steps.append({"do": "create user", "name": name, "command": command})
        elif new:
            steps.append({"do": "add password", "name": name, "command": ["ACL", "SETUSER", name, *new]})
    return steps


def describe(step):
    return MESSAGES[step["do"]].format(**step)


def take(client, steps):
    for step in steps:
        client.execute_command(*step["command"])
    if pairs(client.execute_command("CONFIG", "GET", "aclfile"))["aclfile"]:
        client.execute_command("ACL", "SAVE")
    client.execute_command("CONFIG", "REWRITE")


def old(client, names, known):
    """Return the clients of these users that have been there for longer than so many seconds."""
    return [
        f"{each['addr']} {each['name']}".strip()
        for each in connected.clients(client)
        if each["user"] in names and MONITOR not in each["flags"] and int(each["age"]) > known
    ]


def change(module, client):
    is_on = "on" in redis_users.of_server(client)[redis_users.DEFAULT].split()
    if is_on != module.params["default_user"]:
        raise RuntimeError(
            "[ACL_DEFAULT_USER_MISMATCH] redis_default_user is another one than the server has, where it is "
            f"{'on' if is_on else 'off'}; write the "
            "former passwords once more, run playbooks/redis.yml, and change them then"
        )
    steps = plan(client, module.params)
    safety.guard(steps, STEP_HAZARDS, module.params, None)
    result = {"steps": [describe(step) for step in steps]}
    converge(module, steps, lambda each: take(client, each), lambda: plan(client, module.params), describe, result)
    later = ["use"] if module.params["phase"] == "accept" and plan(client, {**module.params, "phase": "use"}) else []
    module.exit_json(changed=bool(steps), former=former(client, module.params), phases=later, **result)


def wait(module, client):
    began, left, known = time.monotonic(), [], module.params["known"]
    names = [name for name in former(client, module.params) if not name.startswith(redis_users.PREFIX)]
    while not module.check_mode:
        passed = time.monotonic() - began
        left = old(client, names, known + passed)
        if passed > module.params["seconds"] or (module.params["restarted"] and not left):
            break
        time.sleep(1)
    module.exit_json(changed=False, steps=[], former=names, left=left)


def main():
    os.umask(0o022)  # the session's may keep the server from what is made for it
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    found = files.observe([module.params["conf"]])[module.params["conf"]]
    if not found or redis_conf.MARK not in found["text"]:
        # one that is still to be made gets the new passwords alone
        module.exit_json(changed=False, steps=[], former=[], phases=[], left=[])
    try:
        client = connect(module.params, found["text"])
        (wait if module.params["phase"] == "wait" else change)(module, client)
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    except FAILURES as error:
        module.fail_json(msg=with_default("[REDIS_ROTATION_FAILED]", error))


if __name__ == "__main__":
    main()
