---
- name: Restrict the Cluster bus
  ansible.builtin.include_tasks: {file: cluster_bus.yml, apply: {tags: [redis, redis_configure]}}
  when:
    - inventory_hostname in __redis_plan.selected.instances
    - __redis_rollout.restricts_bus
  tags: [redis, redis_configure]

- name: Set up replication, and restart one instance at a time
  ansible.builtin.include_tasks: {file: replication.yml, apply: {tags: [redis, redis_configure]}}
  when:
    - inventory_hostname in __redis_plan.selected.instances
    - __redis_rollout.settles
  tags: [redis, redis_configure]

- name: Install and configure Sentinel
  ansible.builtin.include_tasks: sentinel.yml
  when:
    - inventory_hostname in __redis_plan.selected.sentinels
    - not __redis_sentinel_rollout.is_halted
  tags: [always]
