---
# The last tasks of an operation that can change which nodes are primaries.

- name: Inspect the node again
  ansible.builtin.import_tasks: ../inspect_node.yml
  tags: [always]

- name: Check the health of the cluster
  ansible.builtin.import_tasks: ../verify.yml
  vars:
    __citus_verifies: "{{ __citus_node.is_coordinator and __citus_node.is_present and not ansible_check_mode }}"
