---
# Part of the playbooks that change the coordinators, their ports or the CA. Contacts only the hosts that have a proxy.

- name: Update the Citus proxies
  hosts: "{{ 'app' if 'app' in groups and 'citus' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  tags: [citus, citus_proxy]
  vars: {__proxy_service: citus}
  tasks:
    - name: Skip hosts without a proxy
      ansible.builtin.meta: end_host
      when: not lookup('cistern.core.spec', 'proxy.is_declared')

    - name: Apply the Citus proxy role
      ansible.builtin.import_role: {name: cistern.core.citus_proxy, rolespec_validate: false}
