#!/usr/bin/python
"""Rotate the passwords of a Redis instance while clients still use the old ones."""

import os
import time

from ..module_utils.host import files, safety
from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.converge import apply_and_verify_steps
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import acl, configuration, connection, flavors, runtime
from ..module_utils.redis.connection import LibraryMissing, RedisError, WrongPassword, parse_pairs

DOCUMENTATION = r"""
module: redis_password
short_description: Rotate the passwords of a Redis instance without disconnecting clients
description:
  - V(accept) adds each user's new password and keeps the old one. V(use) sets the new replication password, which the
    primary must already accept. Both survive a restart. M(cistern.core.redis_config) then removes the old passwords.
  - V(wait) gives clients time to switch. Redis does not record which password a client used, so this takes the full
    O(grace_seconds). With O(restarted), it ends once all connections that predate the new passwords have closed.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.redis_connection.users
options:
  conf: {description: "Path of redis.conf, which contains the old password.", type: path, required: true}
  addresses: {description: Bind addresses. The first one is used., type: list, elements: str, required: true}
  port: {description: Port of the instance., type: int, required: true}
  password: {description: The new value of C(redis_password)., type: str, required: true}
  link_password: {description: "The new replication password. Defaults to O(password).", type: str}
  default_user: {description: Whether C(default) may log in., type: bool, default: true}
  phase: {description: The rotation phase to run., type: str, choices: [accept, use, wait], default: accept}
  elapsed_seconds:
    description: "Seconds since clients received the new passwords, for V(wait)."
    type: float
    default: 0
  grace_seconds: {description: Grace period in seconds., type: int, default: 300}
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
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
users_with_old_password:
  description: Users that accept a password which is not in the inventory.
  type: list
  returned: always
phases: {description: Later phases that have pending steps., type: list, returned: with phase accept}
old_connections:
  description: Clients whose connections predate the new passwords.
  type: list
  returned: with phase wait
"""

SPEC = {
    "conf": {"type": "path", "required": True},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "link_password": {"type": "str", "no_log": True},
    "default_user": {"type": "bool", "default": True},
    "users": {"type": "list", "elements": "dict", "default": [], "options": acl.OPTIONS},
    "phase": {"type": "str", "choices": ["accept", "use", "wait"], "default": "accept"},
    "elapsed_seconds": {"type": "float", "default": 0},
    "grace_seconds": {"type": "int", "default": 300},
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
# The CLIENT LIST flag of a client in MONITOR mode, which is not an application.
MONITOR = "O"
FAILURES = (RedisError, WrongPassword, OSError, RuntimeError)


def connect_with_old_or_new_password(params, text):
    """Connect to Redis with the old or the new password, whichever works. `text` is the content of redis.conf."""
    ports = [int(configuration.get_directive_value(text, name, 0)) for name in ("port", "tls-port")]
    passwords = [
        configuration.get_directive_value(text, "requirepass", ""),
        configuration.get_directive_value(text, "masterauth", ""),
    ]
    return connection.connect_to_server(
        params["addresses"][:1], [port for port in [*ports, params["port"]] if port], [params["password"], *passwords]
    )


def list_inventory_users(params):
    """Return the Redis ACL users whose passwords are set in the inventory.

    Service users with generated passwords, such as the exporter's, are omitted.
    """
    default = {"name": acl.DEFAULT, "rules": "", "digests": [acl.hash_password(params["password"])]}
    users = acl.remove_unsupported_acl_rules(params["users"], flavors.read_installed_version())
    return [*([default] if params["default_user"] else []), *(user for user in users if not user["path"])]


def read_password_hashes(client):
    """Return {user name: set of password hashes} from the server."""
    users = acl.read_users(client)
    return {name: {word[1:] for word in text.split() if word[:1] == "#"} for name, text in users.items()}


def list_users_with_old_passwords(client, params):
    """Return the names of users that accept a password which is not in the inventory."""
    hashes = read_password_hashes(client)
    return [
        user["name"] for user in list_inventory_users(params) if hashes.get(user["name"], set()) - {*user["digests"]}
    ]


def plan_password_rotation_steps(client, params):
    """Return the ACL changes still needed in the requested password rotation phase, each with its Redis command."""
    if params["phase"] == "use":
        link_password = params["link_password"] or params["password"]
        current = parse_pairs(client.execute_command("CONFIG", "GET", "masterauth"))["masterauth"]
        command = ["CONFIG", "SET", "masterauth", link_password]
        return [{"do": "set masterauth", "command": command}] if current != link_password else []
    current, steps = read_password_hashes(client), []
    for user in list_inventory_users(params):
        name, new = user["name"], [f"#{each}" for each in user["digests"] if each not in current.get(user["name"], ())]
        if name not in current:
            command = ["ACL", "SETUSER", name, *acl.build_rules(user)]
            steps.append({"do": "create user", "name": name, "command": command})
        elif new:
            steps.append({"do": "add password", "name": name, "command": ["ACL", "SETUSER", name, *new]})
    return steps


def describe_rotation_step(step):
    return MESSAGES[step["do"]].format(**step)


def apply_rotation_steps(client, steps):
    for step in steps:
        client.execute_command(*step["command"])
    if parse_pairs(client.execute_command("CONFIG", "GET", "aclfile"))["aclfile"]:
        client.execute_command("ACL", "SAVE")
    client.execute_command("CONFIG", "REWRITE")


def list_clients_older_than(client, names, min_age_seconds):
    """Return the clients that are logged in as an ACL user in `names` and connected for over `min_age_seconds`."""
    return [
        f"{each['addr']} {each['name']}".strip()
        for each in runtime.list_clients(client)
        if each["user"] in names and MONITOR not in each["flags"] and int(each["age"]) > min_age_seconds
    ]


def run_password_rotation_phase(module, client):
    is_on = "on" in acl.read_users(client)[acl.DEFAULT].split()
    if is_on != module.params["default_user"]:
        raise RuntimeError(
            Finding(
                "ACL_DEFAULT_USER_MISMATCH",
                f"The Redis user `default` is {'on' if is_on else 'off'} on the server, which differs from "
                "redis_default_user",
                "Put the previous passwords back in the inventory, run playbooks/redis.yml to apply "
                "redis_default_user, then rotate the passwords",
            )
        )
    steps = plan_password_rotation_steps(client, module.params)
    safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, module.params, None)
    result = {"steps": [describe_rotation_step(step) for step in steps]}
    apply_and_verify_steps(
        module,
        steps,
        lambda each: apply_rotation_steps(client, each),
        lambda: plan_password_rotation_steps(client, module.params),
        describe_rotation_step,
        result,
    )
    later = (
        ["use"]
        if module.params["phase"] == "accept"
        and plan_password_rotation_steps(client, {**module.params, "phase": "use"})
        else []
    )
    module.exit_json(
        changed=bool(steps),
        users_with_old_password=list_users_with_old_passwords(client, module.params),
        phases=later,
        **result,
    )


def wait_for_old_connections_to_close(module, client):
    began, old_clients, known = time.monotonic(), [], module.params["elapsed_seconds"]
    names = [name for name in list_users_with_old_passwords(client, module.params) if not name.startswith(acl.PREFIX)]
    while not module.check_mode:
        elapsed = time.monotonic() - began
        old_clients = list_clients_older_than(client, names, known + elapsed)
        if elapsed > module.params["grace_seconds"] or (module.params["restarted"] and not old_clients):
            break
        time.sleep(1)
    module.exit_json(changed=False, steps=[], users_with_old_password=names, old_connections=old_clients)


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    found = files.read_file_states([module.params["conf"]])[module.params["conf"]]
    if not found or configuration.HEADER_MARKER not in found["text"]:
        # An instance that is not configured yet will only get the new passwords.
        module.exit_json(changed=False, steps=[], users_with_old_password=[], phases=[], old_connections=[])
    try:
        client = connect_with_old_or_new_password(module.params, found["text"])
        (wait_for_old_connections_to_close if module.params["phase"] == "wait" else run_password_rotation_phase)(
            module, client
        )
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    except FAILURES as error:
        module.fail_json(msg=add_default_error_code("[REDIS_ROTATION_FAILED]", error))


if __name__ == "__main__":
    run_main(main)
