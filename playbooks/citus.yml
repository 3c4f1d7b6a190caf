---
# Installs and configures PostgreSQL with Citus on the group `citus`, joins the nodes and distributes the tables.
# With citus_ha, it also provisions etcd on the group `citus_etcd`.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus
#
# The playbook is idempotent. Variables: docs/reference/citus.md. Page: docs/citus/setup.md.
# Tags: citus, citus_install, citus_configure, citus_topology, citus_tables, citus_backup, citus_proxy. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Provision Citus
  # A regular expression, because an inventory may lack the group citus_etcd.
  hosts: ~^(citus|citus_etcd)$
  become: true
  gather_facts: false
  vars: {__cistern_updates_proxies: true}
  tasks:
    - name: Apply the Citus role
      ansible.builtin.import_role: {name: cistern.core.citus, rolespec_validate: false}

- name: Update the Citus proxies
  ansible.builtin.import_playbook: plays/update_citus_proxies.yml
