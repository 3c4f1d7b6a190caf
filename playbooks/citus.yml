---
# PostgreSQL with Citus on the hosts of the group `citus`: installed, configured, joined to each other, tables distributed.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus.yml
#
# A second run changes nothing. Variables: docs/reference/citus.md. Page: docs/citus.md.
# Tags: citus, citus_install, citus_configure, citus_topology, citus_tables, citus_backup. The checks run with every tag.

# mistakes end the run before the rules of a firewall are loaded; which machines have one is known only when a play has run
- name: Citus, the inventory
  hosts: "{{ 'citus' if hostvars is undefined and 'citus' in groups else 'all:!all' }}"
  gather_facts: false
  tasks:
    - name: Validate the inventory of Citus
      ansible.builtin.import_role: {name: citus, tasks_from: validate, rolespec_validate: false}
      tags: [always]

- name: Firewall
  ansible.builtin.import_playbook: firewall.yml
  vars: {__firewall_of: [citus]}
  tags: [citus]

- name: Citus
  # an inventory may have a cache alone, and then nothing is to be done here
  hosts: >-
    {{ hostvars | default({}) | cistern.core.site_due('citus' if 'citus' in groups or 'redis' not in groups else 'all:!all', groups) }}
  become: true
  gather_facts: false
  # one node that is wrong or out of reach stops all of them: a cluster is changed as a whole or not at all
  any_errors_fatal: true
  vars:
    __citus_defers_health: true
  tasks:
    - name: Converge every node
      ansible.builtin.import_role:
        name: citus
        # the role's own check says the same and more, of all hosts at once
        rolespec_validate: false

- name: Health
  ansible.builtin.import_playbook: health.yml
