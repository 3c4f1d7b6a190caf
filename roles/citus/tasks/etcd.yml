---
- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: lock.yml

- name: Record the rotation of the node's certificate, which follows etcd's, so that a later run can finish it
  ansible.builtin.include_role: {name: certificates, tasks_from: announce, rolespec_validate: false, apply: {tags: [citus, citus_configure]}}
  vars:
    __certificates_keys: "{{ lookup('cistern.core.spec', 'etcd.rotated_node_keys') }}"
  when: __certificates_keys != []

# Patroni must trust a new CA before etcd presents a certificate from it.
- name: Install the trusted CA certificates before etcd changes its CA
  cistern.core.citus_server:
    phase: trust
    node: "{{ __citus_server }}"
  when: __citus_validated.etcd.changes_ca and lookup('cistern.core.spec', 'etcd.node_needs_trust')

- name: Apply the etcd role
  ansible.builtin.include_role: {name: etcd, rolespec_validate: false, apply: {tags: [citus, citus_configure]}}
  when: inventory_hostname in __citus_validated.etcd.hosts
