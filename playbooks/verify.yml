---
# Checks with testinfra that the hosts match the inventory: logins, settings, files and services. Changes no host.
#
#   ansible-playbook -i inventories/<environment> cistern.core.verify
#   ... -e verify_junit_dir=<directory>   writes one JUnit XML report per host on the controller
#
# Exits with 2 on drift, and with 4 if a host is unreachable. Variables: docs/reference/verify.md. Page: docs/integration/testinfra.md.
# Tags: verify. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Require a host to check
  # Without any host, Ansible would accept --limit, skip every play and exit with 0.
  hosts: "{{ 'all,localhost' if groups.all or ansible_limit is undefined else undef('The inventory has no hosts. Check the -i option') }}"
  gather_facts: false
  tasks:
    - name: Fail unless a selected host has a server or a proxy
      ansible.builtin.set_fact:
        __verify_hosts: "{{ lookup('cistern.core.spec', 'verify.hosts') }}"
      run_once: true
      tags: [always]

- name: Check that the hosts match the inventory
  hosts: ~^(redis|redis_sentinel|citus|citus_etcd|monitoring|app)$
  become: true
  gather_facts: false
  tasks:
    - name: Apply the verify role
      ansible.builtin.import_role: {name: cistern.core.verify}
      tags: [always, verify]
