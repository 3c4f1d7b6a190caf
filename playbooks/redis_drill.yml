---
# How long a recovery takes: restores the newest backup of a deployment into another one that is there for that alone.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_drill.yml -e redis_drill=<scratch> -e redis_drill_source=<deployment>
#   ... --check                               prints the steps and takes none
#
# The hosts of the scratch deployment are in the group redis_drill: what they have is replaced.
# Variables: redis_drill, redis_drill_source. Page: docs/redis-restore.md.
# Tags: redis, redis_restore, redis_drill. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, a drill of recovery
  hosts: redis
  become: true
  gather_facts: false
  vars:
    redis_restore: "{{ redis_drill | default('') }}"
    redis_restore_source: "{{ redis_drill_source | default('') }}"
    redis_restore_from: latest
  tasks:
    - name: Restore the newest backup elsewhere
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: drill
        rolespec_validate: false
