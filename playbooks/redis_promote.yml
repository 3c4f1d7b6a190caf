---
# Promotes a deployment that follows redis_external_primary: stops the writes there, waits for equal offsets, makes the deployment
# writable, and provisions it, which enables failover.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_promote -e cistern_target=<deployment>
#   ... --check   prints the steps and changes nothing
#
# Variables: cistern_target, cistern_confirm. Page: docs/redis/follow.md.
# Tags: redis, redis_install, redis_configure, redis_sentinel, redis_backup. Validation runs with every tag.
- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Promote a Redis deployment
  # A regular expression, because redis_sentinel is optional.
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.servers | default('~^(redis|redis_sentinel)$') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Promote the deployment
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: promote
        rolespec_validate: false
      tags: [redis]
