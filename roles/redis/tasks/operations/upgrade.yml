---
# The tasks of cistern.core.redis_upgrade. redis_check confines the role to the deployments in cistern_target.

- name: Find out how far a change of TLS has come
  ansible.builtin.import_tasks: read_tls.yml
  vars: {__cistern_operation: redis_upgrade}
  tags: [always]

- name: Provision the deployment with the new version
  ansible.builtin.import_tasks: ../main.yml
  vars:
    __cistern_operation: redis_upgrade
