---
# Installs the timers that take and verify the backups defined in redis_backup. redis.yml also installs them, and must have run
# first, because it creates their user.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_backup
#   ... -e cistern_target=<deployment>   also takes a backup now
#   ... --check                          prints the steps and changes nothing
#
# Variables: docs/reference/redis.md. Page: docs/recovery/redis-backup.md.
# Tags: redis, redis_backup. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Configure the Redis backups
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Configure the backup jobs and take a backup if requested
      ansible.builtin.import_role: {name: cistern.core.redis, tasks_from: backup, rolespec_validate: false}

    - name: Report health problems and the run summary
      ansible.builtin.import_role: {name: cistern.core.health, rolespec_validate: false}
      tags: [always, health]
