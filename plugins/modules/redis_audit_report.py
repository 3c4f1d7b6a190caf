#!/usr/bin/python
"""Documentation of the redis_audit_report action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: redis_audit_report
short_description: Report the ACL users and their activity on all Redis instances
description:
  - Runs on the controller. Combines the results of M(cistern.core.redis_audit) from all hosts.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  deployment: {description: The deployment to report on. Empty selects all., type: str, default: ''}
  deployments: {description: The deployments returned by M(cistern.core.redis_check)., type: dict, required: true}
  audited: {description: Name of the registered variable that holds each host's result., type: str, required: true}
  json:
    description: Path of an optional JSON report on the controller. It also keeps the clients seen in earlier runs.
    type: str
    default: ''
"""
EXAMPLES = r"""
- name: Print the audit report
  cistern.core.redis_audit_report:
    deployments: "{{ __redis_check.deployments }}"
    audited: __redis_audited
  run_once: true
"""
RETURN = r"""
report: {description: The lines of the report., type: list, elements: str, returned: success}
"""
