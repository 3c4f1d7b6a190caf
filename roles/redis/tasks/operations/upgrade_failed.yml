---
# Runs on the remaining hosts of a deployment after one of its hosts has failed during an upgrade.

- name: Read the running version
  ansible.builtin.import_tasks: ../machine.yml

- name: Report the state of the upgrade and how to roll it back
  ansible.builtin.debug:
    msg: >-
      [REDIS_UPGRADE_INCOMPLETE] The upgrade of {{ redis_deployment }} has stopped. To resume it, fix the error above and rerun.
      {{ lookup('cistern.core.spec', 'redis.upgrade_progress') }}
  when: __redis_server.is_leader
