---
# Upgrades one deployment to redis_version: preflight checks, a backup if configured, the packages, then a rolling restart of
# the replicas, the previous primary after a switchover, and the Sentinels. Stops at the first failure.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_upgrade -e cistern_target=<deployment>
#   ... -e cistern_target=<deployment>,<deployment>   upgrades deployments that share machines
#
# Set the new redis_version first. redis.yml performs the same steps for all deployments. Page: docs/redis/upgrade.md.
# Tags: redis, redis_install, redis_configure, redis_sentinel, redis_backup. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Upgrade Redis
  # A regular expression, because redis_sentinel is optional.
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.servers | default('~^(redis|redis_sentinel)$') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Upgrade the deployment
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: upgrade
        rolespec_validate: false
