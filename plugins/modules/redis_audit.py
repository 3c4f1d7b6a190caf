#!/usr/bin/python
"""Report the ACL users, denied requests and command statistics of a Redis instance."""

import os

from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import connection, modes, runtime
from ..module_utils.redis.connection import LibraryMissing, RedisError, WrongPassword, parse_pairs

DOCUMENTATION = r"""
module: redis_audit
short_description: Report the ACL users and their activity on a Redis instance
description:
  - Reads the users and their connections, denied requests (C(ACL LOG)), command statistics (C(INFO commandstats)) and
    latency events (C(LATENCY LATEST)). Changes nothing and returns no passwords.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  addresses: {description: Bind addresses. The first one is used., type: list, elements: str, required: true}
  port: {description: Port of the instance., type: int, required: true}
  password: {description: Password of the user C(default)., type: str, required: true}
  rules:
    description: Proposed ACL rules for the application. If set, RV(would_deny) lists the commands that they would deny.
    type: str
    default: ''
"""
EXAMPLES = r"""
- name: Audit an instance
  cistern.core.redis_audit: {addresses: [127.0.0.1], port: 6379, password: "{{ redis_password }}"}
"""
RETURN = r"""
users:
  description: "Each user's C(name), C(enabled), C(nopass), C(rules) and C(connected) clients."
  type: list
  returned: success
denied:
  description: "Denied requests: C(user), C(reason), C(object) (the command, key or channel), C(count) and C(from)."
  type: list
  returned: success
calls:
  description: Call count by command, excluding administrative, connection and transaction commands.
  type: dict
  returned: success
would_deny: {description: Call counts of the commands that O(rules) would deny., type: dict, returned: success}
latency: {description: "Maximum latency by event, in milliseconds.", type: dict, returned: success}
"""

SPEC = {
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "rules": {"type": "str", "default": ""},
}


def list_acl_users(client):
    """List all ACL users with their rules and connected clients, without password hashes.

    Return [{name, enabled, nopass, rules, connected}].
    """
    connections = runtime.list_addresses_by_user(client)
    found = []
    for entry in client.execute_command("ACL", "LIST"):
        _user, name, *words = entry.split()
        rules = " ".join(
            word for word in words if word[:1] != "#" and word not in ("on", "off", "nopass", "sanitize-payload")
        )
        state = {"enabled": "on" in words, "nopass": "on" in words and "nopass" in words}
        found.append({"name": name, **state, "rules": rules, "connected": connections.get(name, [])})
    return found


def list_denied_requests(client):
    """List the denied commands and logins in the last 128 entries of ACL LOG.

    Return [{user, reason, object, count, from}].
    """
    found = []
    for entry in map(parse_pairs, client.execute_command("ACL", "LOG", "128")):
        info = dict(word.partition("=")[::2] for word in entry["client-info"].split())
        address = info.get("addr", "").rpartition(":")[0]
        about = {"user": entry["username"], "reason": entry["reason"], "object": entry["object"]}
        found.append({**about, "count": int(entry["count"]), "from": address})
    return found


def count_calls_by_command(client):
    """Return {command: call count}, excluding administrative commands. Redis does not count calls per user."""
    found = {name[len("cmdstat_") :].lower(): each["calls"] for name, each in client.info("commandstats").items()}
    # A command that was always denied has a count of 0.
    return {
        name: count
        for name, count in found.items()
        if count and _strip_subcommand(name) not in modes.ADMINISTRATION_COMMANDS
    }


def _strip_subcommand(name):
    return name.partition("|")[0]


def select_disallowed_command_counts(counts, allowed_commands):
    """Return the call counts of the commands that are not in `allowed_commands`."""
    return {name: count for name, count in counts.items() if not {name, _strip_subcommand(name)} & allowed_commands}


def list_allowed_commands(client, rules):
    """Return the set of commands that the ACL `rules` allow. As in Redis, later rules override earlier ones."""
    found: set = set()
    for word in rules.split():
        if word[:1] not in "+-":
            continue
        name = word[1:]
        names = set(client.execute_command("ACL", "CAT", name[1:])) if name.startswith("@") else {name}
        found = found | names if word[0] == "+" else found - names
    return found


def main():
    os.umask(0o022)  # A stricter umask could make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    try:
        client = connection.connect_to_server(params["addresses"][:1], [params["port"]], [params["password"]])
        counts, allowed_commands = count_calls_by_command(client), list_allowed_commands(client, params["rules"])
        latency = {event[0]: event[3] for event in client.execute_command("LATENCY", "LATEST")}
        module.exit_json(
            changed=False,
            users=list_acl_users(client),
            denied=list_denied_requests(client),
            calls=select_disallowed_command_counts(counts, list_allowed_commands(client, modes.CLIENT_RULES)),
            would_deny=select_disallowed_command_counts(counts, allowed_commands) if allowed_commands else {},
            latency=latency,
        )
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    except (RedisError, WrongPassword, OSError) as error:
        module.fail_json(msg=add_default_error_code("[REDIS_AUDIT_FAILED]", error))


if __name__ == "__main__":
    run_main(main)
