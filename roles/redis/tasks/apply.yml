---
- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: lock.yml

# The firewall must allow a new member before it connects to its peers.
- name: Apply the firewall rules
  ansible.builtin.include_role: {name: firewall, rolespec_validate: false, apply: {tags: [redis]}}
  when: __redis_observed.needs_changes.firewall | default(false) or __redis_observed.needs_changes.firewall_left | default(false)
  tags: [redis, firewall]

- name: Install and configure the Redis instance
  ansible.builtin.include_tasks: converge.yml
  when: inventory_hostname in __redis_plan.selected.instances
  tags: [always]

# redis_config has already checked a standalone instance. One host stays to report the result.
- name: Skip standalone instances that need nothing else
  ansible.builtin.meta: end_role
  when:
    - inventory_hostname in __redis_plan.selected.instances and __redis_configured.available | default(false)
    - inventory_hostname not in __redis_plan.selected.sentinels and __redis_plan.upgrades == {}
    - inventory_hostname != __redis_plan.selected.active | select('in', ansible_play_batch) | last
    # Only an instance without backups has this key.
    - not __redis_observed.needs_changes.backup_left | default(true)
  tags: [always]

- name: Install and configure Sentinel
  ansible.builtin.include_tasks: sentinel.yml
  when: inventory_hostname in __redis_plan.selected.sentinels and not __redis_sentinel_rollout.is_halted
  tags: [always]

- name: Install and configure the backup jobs
  ansible.builtin.include_tasks: {file: backup_jobs.yml, apply: {tags: [redis, redis_backup]}}
  when: inventory_hostname in __redis_check.instances and __redis_backup.is_needed
  tags: [redis, redis_backup]

- name: Check the health of the deployment
  ansible.builtin.import_tasks: verify.yml
  # redis_config has already checked a standalone instance.
  when: not (inventory_hostname in __redis_plan.selected.instances and __redis_configured.available | default(false))

- name: Report a failed upgrade
  ansible.builtin.include_tasks: {file: upgrade_failed.yml, apply: {tags: [always]}}
  when: lookup('cistern.core.spec', 'redis.upgrade_failed')
  tags: [always]
