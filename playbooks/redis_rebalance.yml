---
# Moves slots of a cluster until its primaries hold as much, while clients work, and shows how far that is.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_rebalance.yml -e redis_rebalance=<deployment>
#   ... -e redis_rebalance_by=memory       by what they hold in memory, or by keys; by slots where nothing is said
#   ... --check                            tells the moves and makes none
#   ... -e redis_rebalance_stop=true       ends a run that moves slots, this one's or one of redis.yml
#
# Variables: redis_rebalance, redis_rebalance_by, redis_rebalance_stop. Page: docs/redis-cluster.md.
# Tags: redis, redis_rebalance. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, a rebalance
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Even out what the primaries hold
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: rebalance
        rolespec_validate: false
