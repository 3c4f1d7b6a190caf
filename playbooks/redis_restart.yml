---
# A rolling restart of a deployment: replicas first, one at a time, each only while all others are in line; then a
# switchover, then the former primary. Stops at the first failure, and leaves a deployment that works.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_restart.yml -e redis_restart=<deployment>
#
# A run of redis.yml restarts by itself where a change needs it, with the same tasks. Page: docs/redis-restart.md.
# Tags: redis, redis_restart. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, a rolling restart
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Restart the deployment
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: rolling_restart
        rolespec_validate: false
