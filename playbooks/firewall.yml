---
# The ports of Redis, Sentinel, Citus and exporters, for exactly their peers: nodes, Sentinels, the application, what watches,
# and `firewall_allow`.
#
#   ansible-playbook -i inventories/<environment> playbooks/firewall.yml
#
# site.yml, redis.yml, citus.yml and monitoring.yml run it first where `cistern_firewall` is written, so that a host that joins is let in.
# `cistern_firewall: false` removes the rules.
# Variables: docs/reference/firewall.md. Page: docs/firewall.md. Tags: firewall. The checks run with every tag.

- name: Firewall
  hosts: "{{ hostvars | default({}) | cistern.core.firewall_due(groups, __firewall_of | default(none)) }}"
  become: true
  gather_facts: false
  # a host that is not guarded, or not let in, is not to be gone on with
  any_errors_fatal: true
  tasks:
    - name: Converge every machine
      ansible.builtin.import_role:
        name: firewall
        # the role's own check says the same and more, of all hosts at once
        rolespec_validate: false
