---
# Restricts the ports of Redis, Sentinel, Citus and the exporters to their peers, the application, Prometheus and `firewall_allow`.
#
#   ansible-playbook -i inventories/<environment> cistern.core.firewall
#
# Requires `cistern_firewall: true`; false removes the rules. The Redis, Citus and monitoring roles also apply them.
# Variables: docs/reference/firewall.md. Page: docs/infrastructure/firewall.md.
# Tags: firewall. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Configure the firewall
  hosts: ~^(redis|redis_sentinel|citus|citus_etcd|monitoring)$
  become: true
  gather_facts: false
  tasks:
    - name: Apply the firewall role
      ansible.builtin.import_role: {name: cistern.core.firewall, rolespec_validate: false}
