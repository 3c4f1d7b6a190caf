---
# Performs a planned switchover. It loses no acknowledged write, pauses writes for at most two seconds, and rolls back on failure.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_failover -e cistern_target=<deployment>
#   ... -e redis_failover_to=<inventory host>   selects the new primary; does nothing if that host is already primary
#   ... --check                                 prints the steps and changes nothing
#
# Redis Cluster requires redis_failover_to: that replica replaces its own primary.
# Variables: cistern_target, redis_failover_to, cistern_confirm. Page: docs/redis/switchover.md.
# Tags: redis, redis_failover. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Perform a planned Redis switchover
  # The Sentinels' hosts are included so that the run reports those that are down.
  hosts: ~^(redis|redis_sentinel)$
  # Only root can read the client certificate's key.
  become: true
  gather_facts: false
  tasks:
    - name: Promote a replica
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: failover
        rolespec_validate: false
      tags: [redis, redis_failover]
