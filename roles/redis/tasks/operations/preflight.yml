---
# The first tasks of an operation.

- name: Find out how far a change of TLS has come
  ansible.builtin.import_tasks: read_tls.yml

- name: Validate the variables
  ansible.builtin.import_tasks: ../validate.yml
