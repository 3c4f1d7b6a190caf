---
# Installs Prometheus and Alertmanager on the group `monitoring`, and exporters on every Redis, Sentinel and Citus machine.
#
#   ansible-playbook -i inventories/<environment> cistern.core.monitoring
#
# Requires `cistern_monitoring: true`. Run redis.yml and citus.yml first: they create the exporters' users.
# Variables: docs/reference/monitoring.md. Page: docs/infrastructure/monitoring.md. Tags: monitoring. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus, monitoring]}

- name: Read the Redis servers' TLS settings
  ansible.builtin.import_playbook: plays/read_tls.yml

- name: Provision monitoring
  hosts: ~^(redis|redis_sentinel|citus|monitoring)$
  become: true
  gather_facts: false
  tasks:
    - name: Apply the monitoring role
      ansible.builtin.import_role: {name: cistern.core.monitoring, rolespec_validate: false}

    - name: Report health problems and the run summary
      ansible.builtin.import_role: {name: cistern.core.health, rolespec_validate: false}
      tags: [always, health]
