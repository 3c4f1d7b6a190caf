---
# The tasks of cistern.core.redis_upgrade. For this operation, redis_check selects only the hosts of the deployment in
# cistern_target, and of the deployments that share their packages.

- name: Provision the deployment with the new version
  ansible.builtin.import_tasks: ../main.yml
  vars:
    __cistern_operation: redis_upgrade
