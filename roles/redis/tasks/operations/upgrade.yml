---
# The tasks of cistern.core.redis_upgrade. redis_check confines the role to the deployments in cistern_target.

- name: Provision the deployment with the new version
  ansible.builtin.import_tasks: ../main.yml
  vars:
    __cistern_operation: redis_upgrade
