---
- name: Validate the variables
  ansible.builtin.import_tasks: validate.yml

- name: Inspect the hosts and compare them with the variables
  ansible.builtin.import_tasks: compare.yml
