#!/usr/bin/python
"""Set or rotate the application's password for a Citus database."""

from ..module_utils.citus import errors
from ..module_utils.citus.password.apply import run_phase
from ..module_utils.citus.password.spec import PasswordSpec
from ..module_utils.host.module import AnsibleModule, run_main

DOCUMENTATION = r"""
module: citus_password
short_description: Set or rotate the application's password for a Citus database
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - A PostgreSQL role has only one password, so the application has two roles that alternate at each rotation. The
    second role acts as the first. The same applies to the data login, whose password follows from this one.
  - Runs on each node, as root or as O(user).
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment:
  - cistern.core.postgres_connection
  - cistern.core.confirm
options:
  roles: {description: "Both roles, the database owner first.", type: list, elements: str, required: true}
  role: {description: The role that receives the password. Ignored by V(observe)., type: str, default: ''}
  password: {description: The password to set., type: str, required: true}
  phase:
    description:
      - V(replace) sets the role's password and removes that of the other role. V(add) keeps both passwords valid.
      - V(wait) fails if the other role has a session within 10 seconds. With O(restarted), it first waits for
        the sessions to end.
      - V(observe) reports which role is in use.
    type: str
    choices: [observe, replace, add, wait]
    default: replace
  nodes: {description: Node certificate names that V(wait) ignores., type: list, elements: str, default: []}
  grace_seconds: {description: "Seconds after which V(wait) ends, even if sessions remain.", type: int}
  target: {description: The name that confirms the revocation of a password in use., type: str, default: ''}
  users:
    description: Further roles whose passwords V(observe) compares.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the role., type: str, required: true}
      password: {description: Its password in the inventory., type: str, required: true}
  restarted: {description: Whether all applications were restarted. For V(wait)., type: bool, default: false}
  limits_in: {description: The database in which V(observe) compares the logins with the owner., type: str, default: ''}
"""
EXAMPLES = r"""
- name: Set the application's password
  cistern.core.citus_password:
    database: postgres
    port: 5432
    roles: [chat_app, chat_app_b]
    role: chat_app
    password: "{{ citus_password }}"
"""
RETURN = r"""
steps: {description: "Actions that were taken, or would be taken in check mode.", type: list, returned: always}
role: {description: The role in use. Empty if none exists yet., type: str, returned: with phase observe}
is_primary: {description: Whether the server is not a standby., type: bool, returned: with phase observe}
has_data_login: {description: Whether the data login exists., type: bool, returned: with phase observe}
limits: {description: "What each login lacks, if that is known.", type: dict, returned: with phase observe}
accepted: {description: The roles that have the given password., type: list, returned: with phase observe}
old_connections:
  description: Sessions that are still connected as the other role.
  type: str
  returned: with phase wait
"""

OPTIONS = PasswordSpec


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(run_phase(module.options, module.check_mode, module.begin_changes))
    except errors.FAILURES as error:
        module.fail_json(errors.describe_error(error))


if __name__ == "__main__":
    run_main(main)
