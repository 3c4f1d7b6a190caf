---
# The ports of Redis, Sentinel, Citus and exporters, for exactly their peers: nodes, Sentinels, the application, what watches,
# and `firewall_allow`.
#
#   ansible-playbook -i inventories/<environment> playbooks/firewall.yml
#
# site.yml, redis.yml, citus.yml and monitoring.yml run it first where `cistern_firewall` is written, so that a host that joins is let in.
# `cistern_firewall: false` removes the rules.
# Variables: docs/reference/firewall.md. Page: docs/firewall.md. Tags: firewall. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Configure the firewall
  hosts: ~^(redis|redis_sentinel|citus|monitoring)$
  become: true
  gather_facts: false
  tasks:
    - name: Apply the firewall role
      ansible.builtin.import_role: {name: cistern.core.firewall, rolespec_validate: false}
