#!/usr/bin/python
"""Documentation for the reboot_check action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: reboot_check
short_description: Plan a rolling reboot
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Validates the C(reboot_*) variables, and orders the inspected machines. Reports all refusals together.
  - Runs on the controller and contacts no host.
author: Cistern (@cistern)
version_added: 1.0.0
"""
EXAMPLES = r"""
- name: Plan the reboots
  cistern.core.reboot_check:
  run_once: true
"""
RETURN = r"""
order: {description: One host of each machine to reboot., type: list, elements: str, returned: success}
resumed: {description: The hosts whose Cluster primaries must return., type: list, elements: str, returned: success}
marked: {description: The hosts that record the run's progress., type: list, elements: str, returned: success}
locks: {description: The locks to take and their hosts., type: list, elements: dict, returned: success}
report: {description: The plan as text., type: list, elements: str, returned: success}
"""
