---
# Performs a rolling restart: the replicas one at a time while all others are in sync, then a switchover, then the previous
# primary. Stops at the first failure.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_restart -e cistern_target=<deployment>
#
# redis.yml does the same when a change requires a restart. Page: docs/redis/restart.md.
# Tags: redis, redis_restart. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Restart Redis
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Restart the deployment
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: restart
        rolespec_validate: false
