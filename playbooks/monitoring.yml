---
# Installs Prometheus and Alertmanager on the group `monitoring`, and exporters on every Redis, Sentinel and Citus machine.
#
#   ansible-playbook -i inventories/<environment> playbooks/monitoring.yml
#
# Requires `cistern_monitoring: true`. Run redis.yml and citus.yml first: they create the exporters' users.
# Variables: docs/reference/monitoring.md. Page: docs/monitoring.md. Tags: monitoring. The checks run with every tag.

- name: Monitoring
  # The role contacts only the hosts of these groups, whose names are configurable.
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Apply the monitoring role
      ansible.builtin.import_role:
        name: monitoring
        # The role validates the variables of all hosts itself.
        rolespec_validate: false

- name: Health
  ansible.builtin.import_playbook: health.yml
