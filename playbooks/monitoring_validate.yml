---
# Validates the monitoring variables: addresses, ports, thresholds and receivers. Contacts no host unless variables use facts.
#
#   ansible-playbook -i inventories/<environment> cistern.core.monitoring_validate
#
# Use it in CI. Variables: docs/reference/monitoring.md.
# Tags: monitoring.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis, citus, monitoring]}

- name: Validate the monitoring variables
  hosts: ~^(redis|redis_sentinel|citus|monitoring)$
  gather_facts: false
  tasks:
    - name: Validate the inventory
      cistern.core.monitoring_check:
      run_once: true
      tags: [monitoring]
