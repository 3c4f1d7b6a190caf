#!/usr/bin/python
"""Give the application of a Citus database its password, which may be another one while clients have the old one."""

import os
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cistern.core.plugins.module_utils.citus import client as citus_sql
from ansible_collections.cistern.core.plugins.module_utils.citus import roles as citus_roles
from ansible_collections.cistern.core.plugins.module_utils.citus.options import CONNECTION
from ansible_collections.cistern.core.plugins.module_utils.host.converge import converge
from ansible_collections.cistern.core.plugins.module_utils.host.safety import guard

DOCUMENTATION = r"""
module: citus_password
short_description: Give the application of a Citus database its password, also while clients have the old one
description:
  - A role of PostgreSQL has one password. So an application has two, which take turns; the second acts as the first.
  - Runs on each node, as root or as O(user).
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.postgres_connection
options:
  roles: {description: "Both, the one that owns the database first.", type: list, elements: str, required: true}
  role: {description: "The one that has the password, or gets it. Not for V(observe).", type: str, default: ''}
  password: {description: The password., type: str, required: true}
  phase:
    description:
      - V(alone) gives the role the password, and takes that of the other one away. V(beside) leaves the other one.
      - V(wait) waits for clients that have the password of the other one. One that connects for each request and reads
        its settings now and then is not seen, so it takes the whole time, unless every application was restarted with
        the new one; then until nobody is connected as the other one, and nobody has come as it for a while.
      - V(observe) reports which of them is in use.
    type: str
    choices: [observe, alone, beside, wait]
    default: alone
  nodes: {description: "Names in certificates of nodes, which are no clients.", type: list, elements: str, default: []}
  seconds: {description: For how long to wait., type: int, default: 300}
  restarted: {description: "Whether every application was restarted, in V(wait).", type: bool, default: false}
"""
EXAMPLES = r"""
- name: Let the application in
  cistern.core.citus_password:
    database: postgres
    roles: [chat_app, chat_app_b]
    role: chat_app
    password: "{{ citus_password }}"
"""
RETURN = r"""
steps: {description: "What was done or, in check mode, would be done, in order.", type: list, returned: always}
role: {description: "The one in use; empty where there is none yet.", type: str, returned: with phase observe}
left: {description: Who is still connected as the other one., type: list, returned: with phase wait}
"""

SPEC = {
    **CONNECTION,
    "roles": {"type": "list", "elements": "str", "required": True},
    "role": {"type": "str", "default": ""},
    "password": {"type": "str", "required": True, "no_log": True},
    "phase": {"type": "str", "choices": ["observe", "alone", "beside", "wait"], "default": "alone"},
    "nodes": {"type": "list", "elements": "str", "default": []},
    "seconds": {"type": "int", "default": 300},
    "restarted": {"type": "bool", "default": False},
}
# A client that connects for each request is not there between two of them.
QUIET_SECONDS = 10


def observe(module):
    """Report which role is in use."""
    params = module.params
    have = citus_roles.observe(citus_sql.connect(params), params["roles"], params["password"])
    state = citus_roles.state(params["roles"], have)
    module.exit_json(changed=False, steps=[], role=state["name"] if state else "")


def give(module):
    """Bring the roles to what is wanted of them."""
    params = module.params
    roles, password = params["roles"], params["password"]

    def plan(have):
        steps = citus_roles.plan(roles, have, params["role"], params["phase"] == "alone")
        guard(steps, citus_roles.STEP_HAZARDS, params, have)
        return steps

    try:
        with citus_sql.connected(module) as connection:

            def look():
                return plan(citus_roles.observe(connection, roles, password))

            def take(steps):
                for step in steps:
                    citus_roles.apply(connection, step, roles, password)

            steps = look()
            result = {"steps": [citus_roles.describe(step) for step in steps]}
            converge(module, steps, take, look, citus_roles.describe, result)
    except citus_sql.Absent:
        if not module.check_mode:
            raise
        result = {"steps": [citus_roles.describe(step) for step in plan({})]}
    module.exit_json(changed=bool(result["steps"]), **result)


def wait(module):
    """Wait until the time is over or, where all were restarted, nobody has come as the other role for a while."""
    params, left = module.params, []
    others = [name for name in params["roles"] if name != params["role"]]
    began = seen = time.monotonic()
    connection = None if module.check_mode else citus_sql.connect(params)
    while connection:
        left, now = citus_roles.left(connection, others, params["nodes"]), time.monotonic()
        seen = now if left else seen
        if (params["restarted"] and now - seen > QUIET_SECONDS) or now - began > params["seconds"]:
            break
        time.sleep(0.5)
    module.exit_json(changed=False, steps=[], left=left)


def main():
    os.umask(0o022)  # the session's may keep services from what is made for them
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    try:
        {"observe": observe, "alone": give, "beside": give, "wait": wait}[module.params["phase"]](module)
    except (citus_sql.Absent, citus_sql.Error, citus_sql.Busy, OSError, RuntimeError) as error:
        module.fail_json(msg=f"{citus_sql.coded_message(error)}.")


if __name__ == "__main__":
    main()
