#!/usr/bin/python
"""Set or rotate the application's password for a Citus database."""

import os
import time

from ..module_utils.citus import client
from ..module_utils.citus import roles as citus_roles
from ..module_utils.citus.options import CONNECTION
from ..module_utils.host.converge import apply_and_verify_steps
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.safety import refuse_unconfirmed_risks

DOCUMENTATION = r"""
module: citus_password
short_description: Set or rotate the application's password for a Citus database
description:
  - A PostgreSQL role has only one password, so the application has two roles that alternate at each rotation. The
    second role acts as the first.
  - Runs on each node, as root or as O(user).
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.postgres_connection
options:
  roles: {description: "Both roles, the database owner first.", type: list, elements: str, required: true}
  role: {description: The role that receives the password. Ignored by V(observe)., type: str, default: ''}
  password: {description: The password to set., type: str, required: true}
  phase:
    description:
      - V(replace) sets the role's password and removes that of the other role. V(add) keeps both passwords valid.
      - V(wait) gives clients time to switch to the new password. It waits for the full O(grace_seconds), because
        short-lived connections can go unnoticed.
        With O(restarted), it ends once the other role has had no sessions for 10 seconds.
      - V(observe) reports which role is in use.
    type: str
    choices: [observe, replace, add, wait]
    default: replace
  nodes: {description: Node certificate names that V(wait) ignores., type: list, elements: str, default: []}
  grace_seconds: {description: Grace period for V(wait) in seconds., type: int, default: 300}
  restarted: {description: Whether all applications were restarted. For V(wait)., type: bool, default: false}
"""
EXAMPLES = r"""
- name: Set the application's password
  cistern.core.citus_password:
    database: postgres
    roles: [chat_app, chat_app_b]
    role: chat_app
    password: "{{ citus_password }}"
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
role: {description: The role in use. Empty if none exists yet., type: str, returned: with phase observe}
is_primary: {description: Whether the server is not a standby., type: bool, returned: with phase observe}
old_connections:
  description: Sessions that are still connected as the other role.
  type: list
  returned: with phase wait
"""

SPEC = {
    **CONNECTION,
    "roles": {"type": "list", "elements": "str", "required": True},
    "role": {"type": "str", "default": ""},
    "password": {"type": "str", "required": True, "no_log": True},
    "phase": {"type": "str", "choices": ["observe", "replace", "add", "wait"], "default": "replace"},
    "nodes": {"type": "list", "elements": "str", "default": []},
    "grace_seconds": {"type": "int", "default": 300},
    "restarted": {"type": "bool", "default": False},
}
# A client that connects for each request has no session between requests.
QUIET_SECONDS = 10


def report_active_login_role(module):
    """Exit the module, reporting which PostgreSQL login role the application currently uses.

    The application has two login roles, and each password rotation switches to the other one.
    """
    params = module.params
    connection = client.connect_to_local_server(params)
    have = citus_roles.read_role_login_state(connection, params["roles"], params["password"])
    [server] = client.fetch_rows(connection, "SELECT NOT pg_is_in_recovery() AS is_primary")
    state = citus_roles.determine_password_rotation_state(params["roles"], have)
    module.exit_json(changed=False, steps=[], role=state["name"] if state else "", is_primary=server["is_primary"])


def create_roles_and_set_passwords(module):
    """Create the application's PostgreSQL roles and set their passwords."""
    params = module.params
    roles, password = params["roles"], params["password"]

    def plan_role_changes(have):
        steps = citus_roles.plan_password_changes(roles, have, params["role"], params["phase"] == "replace")
        refuse_unconfirmed_risks(steps, citus_roles.STEP_HAZARDS, params, have)
        return steps

    try:
        with client.connect_with_advisory_lock(module) as connection:

            def plan_remaining_role_changes():
                return plan_role_changes(citus_roles.read_role_login_state(connection, roles, password))

            def apply_role_changes(steps):
                for step in steps:
                    citus_roles.apply_role_change(connection, step, roles, password)

            steps = plan_remaining_role_changes()
            result = {"steps": [citus_roles.describe_step(step) for step in steps]}
            apply_and_verify_steps(
                module, steps, apply_role_changes, plan_remaining_role_changes, citus_roles.describe_step, result
            )
    except client.Absent:
        if not module.check_mode:
            raise
        result = {"steps": [citus_roles.describe_step(step) for step in plan_role_changes({})]}
    module.exit_json(changed=bool(result["steps"]), **result)


def wait_for_old_role_to_be_unused(module):
    """Wait for clients to stop using the old PostgreSQL login role during a password rotation.

    The wait lasts `grace_seconds`. It ends earlier if all applications were restarted and the old role has had no
    sessions for 10 seconds. The module then exits, and reports the remaining sessions in `old_connections`.
    """
    params, left = module.params, []
    others = [name for name in params["roles"] if name != params["role"]]
    began = seen = time.monotonic()
    connection = None if module.check_mode else client.connect_to_local_server(params)
    while connection:
        left, now = citus_roles.list_client_sessions(connection, others, params["nodes"]), time.monotonic()
        seen = now if left else seen
        if (params["restarted"] and now - seen > QUIET_SECONDS) or now - began > params["grace_seconds"]:
            break
        time.sleep(0.5)
    module.exit_json(changed=False, steps=[], old_connections=left)


def main():
    os.umask(0o022)  # A stricter inherited umask would make new files unreadable for services.
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    try:
        {
            "observe": report_active_login_role,
            "replace": create_roles_and_set_passwords,
            "add": create_roles_and_set_passwords,
            "wait": wait_for_old_role_to_be_unused,
        }[module.params["phase"]](module)
    except (client.Absent, client.Error, client.Busy, OSError, RuntimeError) as error:
        module.fail_json(msg=f"{client.format_error_with_code(error)}.")


if __name__ == "__main__":
    run_main(main)
