---
# Validates what an inventory declares of monitoring: addresses, ports, thresholds, receivers. Contacts no host.
#
#   ansible-playbook -i inventories/<environment> playbooks/monitoring_check.yml
#
# For the CI of an inventory. Variables: docs/reference/monitoring.md. Tags: monitoring.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis, citus, monitoring]}

- name: Monitoring, the inventory alone
  hosts: ~^(redis|redis_sentinel|citus|monitoring)$
  gather_facts: false
  tasks:
    - name: Validate the inventory
      cistern.core.monitoring_check:
      run_once: true
      tags: [monitoring]
