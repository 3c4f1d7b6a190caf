---
# Runs on every instance of a deployment or machine in which one instance needs changes.

- name: Prepare the packages and certificates
  ansible.builtin.include_tasks: prepare.yml
  when: lookup('cistern.core.spec', 'redis.needs_preparation')
  tags: [always]

# The module inspects the server again at the end, and fails if any difference remains.
- name: Configure Redis
  cistern.core.redis_config:
    phase: change
    instance: "{{ __redis_instance }}"
  register: __redis_configured
  when: __redis_rollout.configures
  tags: [redis, redis_configure]

- name: Restart if necessary, and verify the connections
  ansible.builtin.include_tasks: {file: settle.yml, apply: {tags: [redis, redis_configure]}}
  when: __redis_rollout.settles
  tags: [redis, redis_configure]
