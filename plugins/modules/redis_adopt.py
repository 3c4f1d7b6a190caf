#!/usr/bin/python
"""Documentation of the redis_adopt action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: redis_adopt
short_description: Write an inventory that describes existing Redis servers
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the controller. Combines the results of M(cistern.core.redis_inspect) from all hosts into the inventory of
    one deployment, and encrypts its secrets with the run's Vault password.
  - Fails after writing the inventory if validation requires the operator to edit it.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  deployment: {description: Name of the new deployment., type: str, required: true}
  directory: {description: The inventory directory to create. It must not exist., type: str, required: true}
  inspected:
    description: The registered variable that holds each host's result. If empty, only the options are validated.
    type: str
    default: ''
"""
EXAMPLES = r"""
- name: Write the inventory
  cistern.core.redis_adopt: {deployment: cache, directory: inventories/cache, inspected: __redis_inspected}
  run_once: true
"""
RETURN = r"""
report: {description: The files and the limitations of the inventory., type: list, elements: str, returned: success}
"""
