---
# Installs, updates or removes the Citus proxy on the group `app`.
#
#   ansible-playbook -i inventories/<environment> cistern.core.citus_proxy
#
# citus.yml and site.yml also update the proxies, and must have run once, because they open Patroni's health endpoint. Only this
# playbook removes a proxy whose citus_proxy_port is 0. Variables: docs/reference/citus-proxy.md. Page: docs/citus/proxy.md.
# Tags: citus_proxy.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [app]}

- name: Provision the Citus proxies
  hosts: app
  become: true
  gather_facts: false
  tags: [citus_proxy]
  tasks:
    - name: Apply the Citus proxy role
      ansible.builtin.import_role: {name: cistern.core.citus_proxy, rolespec_validate: false}
