#!/usr/bin/python
"""Documentation for the verify action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: verify
short_description: Run the testinfra checks of a host
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs pytest on the controller. The checks run their commands over the task's connection, and read the result of
    M(cistern.core.observe) from the registered variable C(__observed).
  - Changes no host. Fails if a check fails, or if no check ran.
author: Cistern (@cistern)
version_added: 1.0.0
requirements: [pytest-testinfra on the controller]
options:
  junit_dir:
    description: A directory on the controller for the host's JUnit XML report. If empty, no file is written.
    type: str
    required: true
  pytest_args: {description: "Further options for pytest, as on its command line.", type: str, required: true}
"""
EXAMPLES = r"""
- name: Run the checks
  cistern.core.verify:
    junit_dir: reports
    pytest_args: -v
"""
RETURN = r"""
passed: {description: The names of the checks., type: list, elements: str, returned: success}
"""
