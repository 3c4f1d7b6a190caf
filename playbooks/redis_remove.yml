---
# Takes an instance out of its deployment, or removes a whole deployment: stops it, sets its configuration aside, and makes
# the Sentinels that stay forget it. Its data stays unless redis_remove_data is true. Refuses to stop a primary.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_remove.yml -e redis_remove=<host or deployment>
#   ... -e redis_remove=<host>,<host>      several hosts at once, such as a shard of a cluster
#
# Afterwards take the host out of the inventory: a run of redis.yml would add it again. Page: docs/redis-remove.md.
# Tags: redis, redis_remove. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, a removal
  hosts: ~^(redis|redis_sentinel)$
  become: true
  gather_facts: false
  tasks:
    - name: Remove what is named
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: remove
        rolespec_validate: false
