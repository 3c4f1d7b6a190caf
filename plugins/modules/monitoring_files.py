#!/usr/bin/python
"""Documentation for the monitoring_files action plugin, which runs on the controller."""

DOCUMENTATION = r"""
module: monitoring_files
short_description: Write the files for an existing Prometheus and Grafana
description:
  - B(Internal.) Use Cistern's roles and playbooks instead. This module may change or be removed in any release.
  - Writes scrape jobs, targets, alert rules and dashboards below C(monitoring_external_dir) on the controller.
  - Requires the result of M(cistern.core.monitoring_check). Deletes no file.
author: Cistern (@cistern)
version_added: 1.0.0
"""
EXAMPLES = r"""
- name: Write the files for the existing Prometheus and Grafana
  cistern.core.monitoring_files:
  run_once: true
"""
RETURN = r"""
steps: {description: The changes., type: list, elements: str, returned: success}
"""
