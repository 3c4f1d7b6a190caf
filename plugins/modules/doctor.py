#!/usr/bin/python
"""What ansible-doc says of the action doctor, which runs on the controller and has no module."""

DOCUMENTATION = r"""
module: doctor
short_description: Hold the evidence of all hosts together and tell what is wrong
description:
  - Runs on the controller. The evidence is the register C(__doctor_probed) of each host of the play, which
    M(cistern.core.doctor_probe) has made. The registers C(__redis_check) and C(__citus_check) provide the topology.
  - Changes nothing, and does not fail over what it finds.
author: Cistern (@cistern)
version_added: 0.1.0
options:
  thresholds: {description: The limits by name., type: dict, required: true}
  json:
    description: The file on the controller that the findings are written to. None is written where it is empty.
    type: str
    required: true
"""
EXAMPLES = r"""
- name: Tell what is wrong
  cistern.core.doctor:
    thresholds: "{{ __doctor_thresholds }}"
    json: ''
  run_once: true
"""
RETURN = r"""
counts: {description: "How many findings are C(critical), C(warning) and C(note).", type: dict, returned: success}
summary: {description: The findings in one sentence., type: str, returned: success}
report: {description: The lines of the report., type: list, elements: str, returned: success}
"""
