#!/usr/bin/python
"""Documentation for the citus_check action plugin, which runs on the controller and has no module code."""

DOCUMENTATION = r"""
module: citus_check
short_description: Validate the inventory of a Citus cluster
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the controller before any host is changed, and reports all errors together.
  - Validates all hosts in the groups C(citus_coordinator) and C(citus), which C(cistern_groups) can rename. If the play
    has no member of C(citus), its hosts are the nodes.
  - Fails if C(serial) puts the nodes into different batches.
  - Validates C(cistern_target) during an operation, and rejects it otherwise. During a removal, the selected nodes are
    returned as absent.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  diagnosing:
    description: Whether to return errors in the controller's CAs and certificates as C(tolerated), instead of failing.
    type: bool
    default: false
  machines:
    description: Whether to also validate the inventory against the observed state of the hosts.
    type: bool
    default: false
  replaces_data:
    description: Whether to ignore lost and damaged data, because a restore is about to replace it.
    type: bool
    default: false
  observed:
    description: Name of the variable that holds the registered result of M(cistern.core.observe).
    type: str
    default: __citus_observed
"""
EXAMPLES = r"""
- name: Validate the Citus inventory
  cistern.core.citus_check:
  register: __citus_check
  run_once: true
"""
RETURN = r"""
nodes:
  description: "The nodes, coordinator first, each with C(host), C(address), C(port), C(state) and C(is_coordinator)."
  type: list
  elements: dict
  returned: success
coordinator: {description: The coordinator's entry in C(nodes)., type: dict, returned: success}
database: {description: The application's database., type: str, returned: success}
role: {description: The application's database user., type: str, returned: success}
names:
  description: Common names accepted in externally issued node certificates.
  type: list
  elements: str
  returned: success
lost: {description: Hosts that were confirmed as lost and need a restore., type: list, elements: str, returned: success}
claims: {description: Resources that each host must have available., type: dict, returned: success}
"""
