---
# Stops the exporters, Prometheus and Alertmanager on one machine or all, and removes their files. Metrics data, packages and
# services that Cistern did not set up are kept.
#
#   ansible-playbook -i inventories/<environment> cistern.core.monitoring_remove -e cistern_target=<host or all>
#
# Requires `cistern_monitoring: true`. Afterwards set it to false or remove the host from the inventory, or the next run reinstalls it.
# Page: docs/infrastructure/monitoring.md.
# Tags: monitoring. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus, monitoring]}

- name: Remove monitoring
  hosts: ~^(redis|redis_sentinel|citus|monitoring)$
  become: true
  gather_facts: false
  tasks:
    - name: Remove monitoring from the selected machines
      ansible.builtin.import_role:
        name: cistern.core.monitoring
        tasks_from: remove
        rolespec_validate: false
