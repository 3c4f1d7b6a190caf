---
# Removes an instance or a whole deployment: stops it, archives its configuration and resets the remaining Sentinels. The data is
# kept unless redis_remove_data is true. Refuses to stop a primary. A whole deployment is uninstalled: its cache jobs, certificates,
# firewall rules and monitoring targets are removed too.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_remove -e cistern_target=<host or deployment>
#   ... -e cistern_target=<host>,<host>   removes several hosts, such as a Cluster shard
#   ... -e cistern_confirm=<deployment>   required to remove all instances of a deployment
#
# Afterwards remove the host from the inventory, or redis.yml adds it again. Page: docs/redis/remove.md.
# Tags: redis, redis_remove, redis_proxy, monitoring. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml
  vars: {__cistern_operation: redis_remove}

- name: Remove Redis instances
  # Prometheus, and Citus nodes on the same machines, take part if a whole deployment is removed.
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.machines | default('~^(redis|redis_sentinel|citus|monitoring)$') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Remove the selected instances
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: remove
        rolespec_validate: false

- name: Update the Redis proxies
  ansible.builtin.import_playbook: plays/update_proxies.yml
  vars:
    __redis_proxy_removed: "{{ cistern_target }}"
    __cistern_hosts: "{{ hostvars.localhost.__cistern_target_hosts | default({}) }}"
  when: groups.redis | map('extract', hostvars) | selectattr('__redis_removal_is_complete', 'defined') | list != []
  tags: [redis_remove]
