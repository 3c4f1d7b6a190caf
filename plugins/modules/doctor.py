#!/usr/bin/python
"""Documentation for the doctor action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: doctor
short_description: Evaluate the state of all hosts and report findings
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the controller. Reads the result of M(cistern.core.doctor_probe) from the registered variable
    C(__doctor_probe_result) of each host, and the topology from C(__redis_check) and C(__citus_check).
  - Changes no host. Findings do not make this task fail.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  json:
    description: Path of a JSON file on the controller for the findings. If empty, no file is written.
    type: str
    required: true
  incomplete:
    description: Whether to only write a file with the finding C(DOCTOR_INCOMPLETE), and the errors of a rescued task.
    type: bool
    default: false
"""
EXAMPLES = r"""
- name: Report the findings
  cistern.core.doctor:
    json: ''
  run_once: true
"""
RETURN = r"""
counts: {description: "The number of C(critical), C(warning) and C(note) findings.", type: dict, returned: success}
summary: {description: A one-line summary of the report., type: str, returned: success}
report: {description: The lines of the report., type: list, elements: str, returned: success}
"""
