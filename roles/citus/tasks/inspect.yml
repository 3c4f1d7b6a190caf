---
# site.yml has already contacted the hosts.
- name: Handle unreachable hosts
  ansible.builtin.include_tasks: reach.yml
  when: not __cistern_in_site | default(false)

- name: Inspect the node
  ansible.builtin.import_tasks: inspect_node.yml

- name: Validate the inventory against the observed state
  cistern.core.citus_check:
    machines: true
  register: __citus_validated
  run_once: true
  check_mode: false
