#!/usr/bin/python
"""Delete cached keys by pattern on the primary of a deployment."""

import os

from ..module_utils.cache import invalidate, node
from ..module_utils.cache.inspect.survey import list_databases
from ..module_utils.cache.key_patterns import Pattern
from ..module_utils.host.converge import report_changed_on_failure
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import connection
from ..module_utils.redis.cluster import slots

DOCUMENTATION = r"""
module: cache_invalidate
short_description: Delete cached keys by pattern on the primary of a deployment
description:
  - Finds the keys of each target with SCAN and deletes them in batches with UNLINK, in every non-empty database.
  - Runs on every host of a deployment, and does nothing on replicas. In Redis Cluster, each primary deletes the keys of
    its slots.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.redis_connection
options:
  targets:
    description: The key patterns to delete, in order.
    type: list
    elements: dict
    default: []
    suboptions:
      family: {description: Name of the key family., type: str, required: true}
      pattern: {description: "Key pattern, such as C(user_messages:{user1}:*).", type: str, required: true}
      values:
        description: Placeholder values. A placeholder without a value matches any text without a colon.
        type: dict
        default: {}
  flush: {description: Whether to delete all keys in database 0 instead., type: bool, default: false}
"""
EXAMPLES = r"""
- name: Invalidate the recipient's unread counter
  cistern.core.cache_invalidate:
    targets:
      - {family: unread_count, pattern: 'unread_count:{user2}', values: {user2: 42}}
    addresses: [127.0.0.1]
    port: 6379
    password: "{{ redis_password }}"
"""
RETURN = r"""
steps: {description: "The keys deleted for each pattern, or to be deleted in check mode.", type: list, returned: always}
role: {description: "The instance's role, V(primary) or V(replica).", type: str, returned: always}
dropped: {description: Number of deleted keys by family., type: dict, returned: always}
slots:
  description: The slot ranges that the instance owns. Outside Redis Cluster, all slots.
  type: list
  elements: str
  returned: by a primary
moved: {description: Whether slot ownership changed during the operation., type: bool, returned: by a primary}
"""

# Timeout in seconds for one command, such as FLUSHDB.
TIMEOUT = 120

SPEC = {
    "targets": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "family": {"type": "str", "required": True},
            "pattern": {"type": "str", "required": True},
            "values": {"type": "dict", "default": {}},
        },
    },
    "flush": {"type": "bool", "default": False},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
}


def invalidate_cache_keys(module):
    options = module.params

    def connect_to_redis_database(number):
        # Replies are not decoded, because keys are arbitrary bytes.
        connection_args = options["addresses"], options["port"], options["password"]
        return connection.connect_to_first_address(*connection_args, db=number, seconds=TIMEOUT)

    client = connect_to_redis_database(0)
    ownership = node.query_slot_ownership(client)
    if client.execute_command("ROLE")[0] != b"master":
        module.exit_json(changed=False, steps=[], role="replica", dropped={})
    steps, dropped = [], {}
    if options["flush"]:
        keys = client.dbsize()
        steps = [f"[CACHE_FLUSH_DATABASE] FLUSHDB: delete all {keys} keys"] if keys else []
        dropped = {"*": keys} if keys else {}
        if keys and not module.check_mode:
            report_changed_on_failure(module)
            client.flushdb(asynchronous=True)
    targets = options["targets"]
    for database in list_databases(client) if targets else ():
        client = node.Node(client, ownership) if ownership else connect_to_redis_database(database)
        for index, target in enumerate(targets):
            if module.check_mode:
                number, examples = invalidate.count_keys(client, target, targets[:index])
            else:
                report_changed_on_failure(module)
                number, examples = invalidate.delete_keys(client, target)
            if number:
                dropped[target["family"]] = dropped.get(target["family"], 0) + number
                steps.append(
                    f"[CACHE_DELETE_KEYS] {target['family']}: delete {number} key(s) matching "
                    f"{describe_invalidation_target(target, database)}: {format_example_keys(number, examples)}"
                )
    module.exit_json(
        changed=bool(dropped),
        steps=steps,
        role="primary",
        dropped=dropped,
        slots=slots.convert_to_ranges(ownership.own if ownership else range(slots.COUNT)),
        moved=not module.check_mode and ownership != node.query_slot_ownership(connect_to_redis_database(0)),
    )


def describe_invalidation_target(target, database):
    text = Pattern(target["pattern"]).substitute(target["values"])
    return f"{text} in database {database}" if database else text


def format_example_keys(number, examples):
    return ", ".join(key.decode(errors="backslashreplace") for key in examples) + (", ..." if number > 3 else "")


def main():
    os.umask(0o022)  # A stricter session umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    if connection.redis is None:
        module.fail_json(msg=connection.LIBRARY_MISSING_MESSAGE, steps=[])
    try:
        invalidate_cache_keys(module)
    except (connection.redis.RedisError, OSError) as error:
        module.fail_json(msg=f"[CACHE_SERVER_UNAVAILABLE] Cannot query the Redis server: {error}", steps=[])


if __name__ == "__main__":
    run_main(main)
