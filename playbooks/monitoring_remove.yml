---
# Takes what watches, and what is asked, off a machine or all of them: stops the exporters, Prometheus, Alertmanager, and removes
# their files. Measurements and packages stay; what somebody else has set up is not touched.
#
#   ansible-playbook -i inventories/<environment> playbooks/monitoring_remove.yml -e monitoring_remove=<host or all>
#
# Requires `cistern_monitoring: true`. Afterwards set it to false or remove the host from the inventory, or the next run reinstalls it.
# Page: docs/monitoring.md. Tags: monitoring. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis, citus, monitoring]}

- name: Monitoring, a removal
  hosts: ~^(redis|redis_sentinel|citus|monitoring)$
  become: true
  gather_facts: false
  tasks:
    - name: Remove what is named
      ansible.builtin.import_role:
        name: cistern.core.monitoring
        tasks_from: remove
        rolespec_validate: false
