---
# Runs on hosts whose Sentinel needs changes, or monitors a deployment that does.

- name: Inspect the Sentinel again if this run changed the Redis instances that it monitors
  ansible.builtin.import_tasks: sentinel_machine.yml
  when: __redis_sentinel_rollout.has_changed_instances
  tags: [always]

# A machine with instances usually has the packages already.
- name: Install the Sentinel packages
  ansible.builtin.include_tasks: {file: sentinel_install.yml, apply: {tags: [redis, redis_install, redis_sentinel]}}
  vars: {__redis_apt: "{{ __redis_sentinel_packages }}"}
  when: __redis_sentinel_packages.is_needed
  tags: [redis, redis_install, redis_sentinel]

- name: Configure and verify the Sentinel
  ansible.builtin.include_tasks: {file: sentinel_configure.yml, apply: {tags: [redis, redis_sentinel]}}
  when: __redis_sentinel_rollout.differs or __redis_sentinel_rollout.has_changed_instances
  tags: [redis, redis_sentinel]
