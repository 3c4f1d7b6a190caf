---
# The last tasks of each operation.

- name: Check the health of the deployment
  ansible.builtin.import_tasks: ../availability.yml

- name: Report health problems and the run summary
  cistern.core.health:
    strict: "{{ health_strict | default(false) }}"
  run_once: true
  check_mode: false
  tags: [always, health]
