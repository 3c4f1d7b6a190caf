#!/usr/bin/python
"""Remove a Redis instance or a Sentinel from this host."""

from ..module_utils.host.errors import Refused
from ..module_utils.host.findings import Finding
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.redis.connection import LibraryMissing
from ..module_utils.redis.removal.apply import remove_server
from ..module_utils.redis.removal.spec import RemovalSpec

DOCUMENTATION = r"""
module: redis_remove
short_description: Remove a Redis instance or a Sentinel from this host
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Stops and disables the unit, renames its configuration file to C(*.removed) and deletes the unit's other files.
  - Keeps the data unless O(data=true). Packages and kernel settings are always kept.
  - Refuses to stop a primary or a node that serves slots, unless the whole deployment is removed.
  - Removing the only or newest copy of a remaining deployment's data requires O(confirm), and always keeps the files.
  - If the rest of a cluster remains, the node's nodes.conf and data files are renamed to C(*.removed), so that the host
    can rejoin as a new node.
author: Cistern (@cistern)
version_added: 1.0.0
extends_documentation_fragment:
  - cistern.core.confirm
options:
  host: {description: "The inventory host, which O(confirm) must name.", type: str, default: ''}
  unit: {description: The systemd unit., type: str, default: ''}
  conf: {description: Its configuration file., type: path, default: ''}
  files: {description: Other files to delete., type: list, elements: path, default: []}
  data: {description: Whether the data is deleted., type: bool, default: false}
  delete_conf:
    description: Whether to delete O(conf), and the C(*.removed) file of an earlier removal, instead of renaming it.
    type: bool
    default: false
  monitors:
    description: The monitors that may be lost with a Sentinel. Any other monitor prevents its removal.
    type: list
    elements: str
    default: []
  validate_only: {description: Only check whether the removal would be refused., type: bool, default: false}
  data_dir: {description: The data directory., type: path, default: ''}
  deployment:
    description: The deployment without this instance, and C(me), its endpoint. Omit it if all members are removed.
    type: dict
  leaving:
    description: All nodes that leave a cluster, each with C(host), C(address) and C(port).
    type: list
    elements: dict
    default: []
  lost:
    description:
      - Instances on unreachable hosts, each with C(host), C(address) and C(port). If there are any, the module changes
        nothing, and fails if one of them still responds or is the primary of O(deployment).
    type: list
    elements: dict
    default: []
  password: {description: Password of the instances., type: str, default: ''}
  sentinel_passwords:
    description: Passwords to try on the Sentinels, first for C(cistern-admin) and then for C(default).
    type: list
    elements: str
    default: []
"""
EXAMPLES = r"""
- name: Stop an instance and keep its data
  cistern.core.redis_remove:
    unit: redis-server.service
    conf: /etc/redis/redis.conf
"""
RETURN = r"""
steps: {description: "The steps that were applied, or would be in check mode.", type: list, returned: always}
notes: {description: Where the kept data files are., type: list, returned: always}
"""

OPTIONS = RemovalSpec


def main() -> None:
    module = AnsibleModule(OPTIONS, supports_check_mode=True)
    try:
        module.exit_json(remove_server(module.options, module.check_mode, module.begin_changes))
    except (LibraryMissing, Refused, OSError, RuntimeError) as error:
        module.fail_json(Finding.from_error("REDIS_REMOVAL_FAILED", error))


if __name__ == "__main__":
    run_main(main)
