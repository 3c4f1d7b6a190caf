---
# Backups of Redis, as redis_backup declares them: timers that take and verify them. After playbooks/redis.yml, which makes the
# user that they log in as.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_backup.yml
#   ... -e redis_backup_now=<deployment>     takes one at once, besides
#   ... --check                              prints what would be done, and takes none
#
# A second run changes nothing. Variables: redis_backup, redis_backup_now; docs/reference/redis.md. Page: docs/redis-backup.md.
# Tags: redis, redis_backup. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Configure the Redis backups
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Apply the backup tasks
      ansible.builtin.import_role: {name: cistern.core.redis, tasks_from: backup, rolespec_validate: false}

    - name: Report the result
      ansible.builtin.import_role: {name: cistern.core.health, rolespec_validate: false}
      tags: [always, health]
