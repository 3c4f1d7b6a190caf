---
# Performs a planned switchover. It loses no acknowledged write, pauses writes for at most two seconds, and rolls back on failure.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_switchover -e cistern_target=<deployment>
#   ... -e cistern_target=<inventory host>        demotes this host; does nothing if it is a replica
#   ... -e redis_switchover_to=<inventory host>   selects the new primary; does nothing if that host is already primary
#   ... --check                                   prints the steps and changes nothing
#
# For a Redis Cluster, name the primary in cistern_target or its replica in redis_switchover_to.
# Variables: cistern_target, redis_switchover_to, cistern_confirm. Page: docs/redis/switchover.md.
# Tags: redis, redis_switchover. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Perform a planned Redis switchover
  # The Sentinels' hosts are included so that the run reports those that are down.
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.servers | default('~^(redis|redis_sentinel)$') }}"
  # Only root can read the client certificate's key.
  become: true
  gather_facts: false
  tasks:
    - name: Promote a replica
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: switchover
        rolespec_validate: false
      tags: [redis, redis_switchover]
