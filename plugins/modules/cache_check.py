#!/usr/bin/python
"""Documentation for the cache_check action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: cache_check
short_description: Validate the cache variables
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the controller, before a host is contacted. All errors are reported at once.
  - Validates all hosts in the group C(redis), even with C(--limit).
  - The source file of a family that is warmed from a file must exist on the controller.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  hash_tags:
    description: Whether to warn about events that delete keys in several Redis Cluster slots.
    type: bool
    default: false
"""
EXAMPLES = r"""
- name: Validate the key families of the inventory
  cistern.core.cache_check:
    hash_tags: true
  register: __cache_check
  run_once: true
"""
RETURN = r"""
policies: {description: The policy of each deployment. It may be empty., type: dict, returned: success}
members: {description: The hosts of each deployment., type: dict, returned: success}
instances:
  description: "For each host, C(deployment), C(addresses), C(port), and in C(node) the endpoint for its peers."
  type: dict
  returned: success
databases: {description: "For each host, the source database for cache warming.", type: dict, returned: success}
"""
