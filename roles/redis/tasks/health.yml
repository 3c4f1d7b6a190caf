---
# The last tasks of the role and of each operation.

- name: Check the deployment
  ansible.builtin.import_tasks: verify.yml

- name: Report the result
  cistern.core.health:
    strict: "{{ health_strict | default(false) }}"
  run_once: true
  check_mode: false
  tags: [always, health]
