#!/usr/bin/python
"""Documentation of the redis_check action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: redis_check
short_description: Validate the inventory of all Redis hosts
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the controller, before a host is changed. All errors are reported at once.
  - Validates all hosts in the groups C(redis) and C(redis_sentinel), even if the run is limited to some of them.
  - Validates C(cistern_target) during an operation, and rejects it otherwise. During a removal, the selected hosts are
    returned in RV(leaving), and the inventory is validated and returned as it will be without them.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  applications:
    description: Whether to warn about applications that log in as an administrator.
    type: bool
    default: false
  diagnosing:
    description: Whether to return errors in the controller's CAs and certificates as C(tolerated), instead of failing.
    type: bool
    default: false
  machines:
    description:
      - Whether to also validate the state observed on the hosts.
    type: bool
    default: false
  offline:
    description: Whether no inspection of the hosts follows. Settings that only a server can verify then cause warnings.
    type: bool
    default: false
  observed:
    description: Name of the registered variable that holds the result of M(cistern.core.observe).
    type: str
    default: __redis_observed
"""
EXAMPLES = r"""
- name: Validate the Redis inventory
  cistern.core.redis_check:
  register: __redis_check
  run_once: true
"""
RETURN = r"""
deployments:
  description:
    - The deployments by name, each with C(mode), C(nodes), C(sentinels), C(quorum), C(initial_primary) and C(initial),
      the endpoint of the initial primary.
  type: dict
  returned: success
sentinels:
  description: "For each Sentinel host, its C(address), its C(port) and the C(deployments) that it monitors."
  type: dict
  returned: success
instances: {description: Hosts that run a Redis instance., type: list, elements: str, returned: success}
selected:
  description: With O(machines), the C(instances) and C(sentinels) that need changes, and the hosts C(reached).
  type: dict
  returned: success
members: {description: The C(instances) and C(sentinels) of each deployment., type: dict, returned: success}
machines: {description: "For each host, the instance that manages its machine.", type: dict, returned: success}
leaving: {description: "The C(instances) and C(sentinels) to remove.", type: dict, returned: success}
id: {description: Identifies the validation that an observation belongs to., type: str, returned: success}
claims: {description: "For each host, the resources that it requires.", type: dict, returned: success}
"""
