#!/usr/bin/python
"""Check whether all nodes of a Citus cluster serve their shards."""

import os

from ..module_utils.citus.health import find_cluster_health_problems
from ..module_utils.citus.options import CONNECTION
from ..module_utils.host.module import AnsibleModule, run_main
from ..module_utils.host.recovery import wait_until_no_problems

DOCUMENTATION = r"""
module: citus_health
short_description: Check whether all nodes of a Citus cluster serve their shards
description:
  - Queries all nodes through the local server, which may be the coordinator or a worker. Changes nothing.
  - Returns problems without failing. M(cistern.core.health) decides whether they fail the run.
author: Cistern (@cistern)
version_added: 0.1.0
extends_documentation_fragment:
  - cistern.core.postgres_connection
options:
  nodes: {description: "The C(host), C(address) and C(port) of each node.", type: list, elements: dict, default: []}
  timeout: {description: Seconds to wait for problems to clear., type: int, default: 10}
"""
EXAMPLES = r"""
- name: Check the cluster
  cistern.core.citus_health: {database: chat}
  become: true
"""
RETURN = r"""
health: {description: Problems as coded messages., type: list, elements: str, returned: always}
scope: {description: Always V(Citus)., type: str, returned: always}
"""

SPEC = {
    **CONNECTION,
    "nodes": {"type": "list", "elements": "dict", "default": []},
    "timeout": {"type": "int", "default": 10},
}


def main():
    os.umask(0o022)
    module = AnsibleModule(argument_spec=SPEC, supports_check_mode=True)
    problems = wait_until_no_problems(lambda: find_cluster_health_problems(module.params), module.params["timeout"])
    module.exit_json(changed=False, health=problems, scope="Citus")


if __name__ == "__main__":
    run_main(main)
