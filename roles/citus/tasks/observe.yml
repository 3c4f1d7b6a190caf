---
- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml

- name: Inspect the node
  ansible.builtin.import_tasks: machine.yml

- name: Validate the inventory against the observed state
  cistern.core.citus_check:
    machines: true
  register: __citus_validated
  run_once: true
  check_mode: false
