#!/usr/bin/python
"""Rotate the passwords of a Redis instance while clients still use the old ones."""

from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis import connection, login
from ..module_utils.redis.rotation.apply import rotate
from ..module_utils.redis.rotation.spec import RotationSpec

DOCUMENTATION = r"""
module: redis_password
short_description: Rotate the passwords of a Redis instance without disconnecting clients
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - V(accept) adds each user's new password and keeps the old one. V(use) sets the new replication password, which the
    primary must already accept. Both survive a restart. M(cistern.core.redis_config) then removes the old passwords.
  - V(wait) fails while connections predate the new passwords. With O(restarted), it first waits for them to close.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment:
  - cistern.core.redis_connection.users
  - cistern.core.confirm
options:
  conf: {description: "Path of redis.conf, which contains the old password.", type: path, required: true}
  addresses: {description: Bind addresses. The first one is used., type: list, elements: str, required: true}
  port: {description: Port of the instance., type: int, required: true}
  password: {description: The new value of C(redis_password)., type: str, required: true}
  link_password: {description: "The new replication password. Defaults to O(password).", type: str}
  default_user: {description: Whether C(default) may log in., type: bool, required: true}
  phase: {description: The rotation phase to run., type: str, choices: [accept, use, wait], default: accept}
  sentinel_password: {description: The new value of C(redis_sentinel_password)., type: str, default: ''}
  rotates_sentinels: {description: Whether that password changes for all clients., type: bool, default: false}
  grace_seconds: {description: "Seconds after which V(wait) ends, even if old connections remain.", type: int}
  deployment: {description: The name that confirms the revocation of a password in use., type: str, default: ''}
  restarted: {description: "Whether every application was restarted, in V(wait).", type: bool, default: false}
"""
EXAMPLES = r"""
- name: Accept the new password
  cistern.core.redis_password:
    conf: /etc/redis/redis.conf
    addresses: [127.0.0.1]
    port: 6379
    password: "{{ redis_password }}"
    default_user: true
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
users_with_old_password:
  description: Users that accept a password which is not in the inventory.
  type: list
  returned: always
phases: {description: Later phases that have pending steps., type: list, returned: with phase accept}
old_connections:
  description: The connected clients that may have an old password.
  type: str
  returned: with phase wait
"""

OPTIONS = RotationSpec


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(rotate(module.options, module.check_mode, module.begin_changes))
    except (connection.LibraryMissing, Refused, RuntimeError, *login.ERRORS) as error:
        module.fail_json(Finding.from_error("REDIS_ROTATION_FAILED", error))


if __name__ == "__main__":
    run_main(main)
