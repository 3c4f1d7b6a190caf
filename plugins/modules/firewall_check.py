#!/usr/bin/python
"""Documentation of the action plugin firewall_check, which runs on the controller."""

DOCUMENTATION = r"""
module: firewall_check
short_description: Validate the firewall variables and compute the allowed sources of each port
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the controller, before any host is changed. All errors are reported together.
  - Covers all Redis, Sentinel, Citus and application hosts, regardless of C(--limit).
author: Cistern (@cistern)
version_added: 1.0.0
options:
  optional:
    description: Return no machines if no server sets C(cistern_firewall), and within C(cistern.core.site).
    type: bool
    default: false
"""
EXAMPLES = r"""
- name: Validate the firewall variables
  cistern.core.firewall_check:
  register: __firewall_check
  run_once: true
"""
RETURN = r"""
machines:
  description:
    - For each host, C(is_owner) is true if it applies the rules for its machine.
    - C(protected_ports) has one item per port, with C(port), C(description) and the allowed C(networks).
  type: dict
  returned: always
"""
