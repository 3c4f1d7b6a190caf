#!/usr/bin/python
"""Check whether a Redis deployment accepts writes and can fail over."""

import os
import time

from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.recovery import wait_until_no_problems
from ..module_utils.redis.availability.observe import find_availability_problems, is_synchronizing
from ..module_utils.redis.connection import LibraryMissing

DOCUMENTATION = r"""
module: redis_health
short_description: Check whether a Redis deployment accepts writes and can fail over
description:
  - Queries all instances and Sentinels of a deployment from one of its hosts. Writes no keys and changes nothing.
  - Returns problems without failing. M(cistern.core.health) combines the results of all hosts.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  host: {description: Inventory name of the local instance., type: str, required: true}
  addresses: {description: Addresses of the local instance., type: list, elements: str, required: true}
  port: {description: Port of the local instance., type: int, required: true}
  password: {description: Password of the instances., type: str, required: true}
  sentinel_passwords:
    description: Passwords to try on the Sentinels, first for C(cistern-admin) and then for C(default).
    type: list
    elements: str
    default: []
  deployment: {description: "The deployment's C(name), C(mode), C(nodes) and C(sentinels).", type: dict, default: {}}
  timeout: {description: Seconds to wait for problems to clear., type: int, default: 30}
  wait_for_replicas:
    description: Also wait for replicas that are connecting or synchronizing, for at most 15 seconds of O(timeout).
    type: bool
    default: false
"""
EXAMPLES = r"""
- name: Check a standalone server
  cistern.core.redis_health: {host: cache1, addresses: [127.0.0.1], port: 6379, password: "{{ redis_password }}"}
"""
RETURN = r"""
health: {description: Critical problems as coded messages., type: list, elements: str, returned: always}
members: {description: "C(role) and C(version) by host, or null if it is down.", type: dict, returned: always}
scope: {description: The deployment or standalone host that was checked., type: str, returned: always}
synchronized: {description: The primaries and the connected replicas., type: list, elements: str, returned: always}
"""

SPEC = {
    "host": {"type": "str", "required": True},
    "addresses": {"type": "list", "elements": "str", "required": True},
    "port": {"type": "int", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "sentinel_passwords": {"type": "list", "elements": "str", "default": [], "no_log": True},
    "deployment": {"type": "dict", "default": {}},
    "timeout": {"type": "int", "default": 30},
    "wait_for_replicas": {"type": "bool", "default": False},
}
# A replica reconnects once per second, and a full synchronization starts after repl-diskless-sync-delay (5 s).
REPLICA_TIMEOUT_SECONDS = 15


def check_deployment_health(params):
    """Poll a Redis deployment until it is healthy or the timeout expires.

    Return (critical problems, {host: state}).
    """
    states: dict = {}
    problems: list = []
    replica_deadline = time.monotonic() + (REPLICA_TIMEOUT_SECONDS if params["wait_for_replicas"] else 0)

    def is_unhealthy_or_synchronizing():
        problems[:] = find_availability_problems(params, states)
        return problems or (time.monotonic() < replica_deadline and any(map(is_synchronizing, states.values())))

    wait_until_no_problems(is_unhealthy_or_synchronizing, params["timeout"])
    return problems, states


def main():
    os.umask(0o022)
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    params = module.params
    try:
        problems, states = check_deployment_health(params)
    except LibraryMissing as error:
        module.fail_json(msg=str(error))
    scope = f"deployment {params['deployment']['name']}" if params["deployment"] else params["host"]
    members = {host: {key: state.get(key) for key in ("role", "version")} for host, state in states.items()}
    synchronized = [host for host, state in states.items() if state["answers"] and not is_synchronizing(state)]
    module.exit_json(changed=False, health=problems, scope=scope, members=members, synchronized=synchronized)


if __name__ == "__main__":
    run_main(main)
