---
# The verb of playbooks/citus_remove.yml: a worker leaves, or the whole cluster goes.

- name: Check the inventory, then the machines
  ansible.builtin.import_tasks: observe.yml
  vars:
    __citus_validate_target: citus_remove
  tags: [always]

- name: Lock the cluster
  ansible.builtin.import_tasks: lock.yml

- name: Empty the worker and remove it
  ansible.builtin.import_tasks: topology.yml
  tags: [citus, citus_remove]

- name: Take its backup programs away
  ansible.builtin.import_tasks: backup.yml
  tags: [citus, citus_remove]

- name: Remove | Delete the data
  ansible.builtin.command:
    argv: [pg_dropcluster, "{{ postgresql_version }}", "{{ citus_cluster }}"]
    removes: "{{ citus_data_dir }}"
  when: >-
    __citus_state == 'absent' and citus_remove_data | default(false) | bool and __citus_coordinator.host in ansible_play_hosts
  tags: [citus, citus_remove]

- name: Check the health of the cluster
  ansible.builtin.import_tasks: health.yml
  vars:
    __citus_verifies: "{{ __citus_observes_cluster }}"
