#!/usr/bin/python
"""Documentation for the cache_pages action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: cache_pages
short_description: Print the cache report and write it as JSON and HTML
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Runs on the controller. Combines the results of M(cistern.core.cache_report) from all hosts into one report.
  - Writes C(<deployment>.json) and C(<deployment>.html), except in check mode.
author: Cistern (@cistern)
version_added: 1.0.0
options:
  check: {description: The result of M(cistern.core.cache_check)., type: dict, required: true}
  deployment:
    description: The deployment to report on. May be empty if only one deployment has key families.
    type: str
    required: true
  results: {description: The result of M(cistern.core.cache_report) for each host., type: dict, required: true}
  template: {description: The HTML template., type: str, required: true}
  dir: {description: Output directory on the controller., type: path, required: true}
"""
EXAMPLES = r"""
- name: Write the report
  cistern.core.cache_pages:
    check: "{{ __cache_check }}"
    deployment: cache
    results: {cache1: "{{ hostvars.cache1.__cache_reported }}"}
    template: cache_report.html.j2
    dir: /srv/reports
  run_once: true
"""
RETURN = r"""
report: {description: The lines of the report., type: list, elements: str, returned: success}
"""
