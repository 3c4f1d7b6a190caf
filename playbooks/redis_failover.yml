---
# A planned switchover: another instance of a deployment becomes primary. No acknowledged write is lost, writes stop for at
# most two seconds, and where it cannot be done, everything is put back.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_failover.yml -e redis_failover=<deployment>
#   ... -e redis_failover_to=<inventory host>    this one, and not the best; nothing happens where it is primary already
#   ... --check                                  prints the steps and takes none
#
# In a cluster redis_failover_to is needed: that replica takes over from its own primary.
# Variables: redis_failover, redis_failover_to, cistern_confirm. Page: docs/redis-failover.md.
# Tags: redis, redis_failover. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, a planned switchover
  hosts: redis
  # what a machine shows to servers that ask for a certificate is root's
  become: true
  gather_facts: false
  tasks:
    - name: Make another instance primary
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: failover
        rolespec_validate: false
      tags: [redis, redis_failover]
