---
# Rebalances the slots of a Redis Cluster without downtime, and reports its progress.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_rebalance -e cistern_target=<deployment>
#   ... -e redis_rebalance_strategy=memory   balances by memory or keys; the default is slots
#   ... --check                        lists the moves and changes nothing
#   ... -e redis_rebalance_stop=true   stops slot migration started by this playbook or by redis.yml
#
# Variables: cistern_target, redis_rebalance_strategy, redis_rebalance_stop. Page: docs/redis/cluster.md.
# Tags: redis, redis_rebalance. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Rebalance Redis Cluster
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Rebalance the slots
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: rebalance
        rolespec_validate: false
