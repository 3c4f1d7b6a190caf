---
# The changes that precede the configuration of an instance. Most runs need none of them.

- name: Take a backup before an upgrade
  ansible.builtin.include_tasks: {file: backup_now.yml, apply: {tags: [redis, redis_install]}}
  loop: "{{ __redis_plan.upgrades | dict2items | selectattr('value.needs_backup') | map(attribute='key') }}"
  loop_control:
    loop_var: __redis_backup_target
  tags: [redis, redis_install]

# One instance installs the packages for its machine.
- name: Install the packages
  ansible.builtin.include_tasks: {file: "{{ __redis_packages.tasks }}", apply: {tags: [redis, redis_install]}}
  vars: {__redis_apt: "{{ __redis_packages }}", __redis_inspection: machine.yml}
  when: __redis_packages.is_needed
  tags: [redis, redis_install]

- name: Issue the certificates of the instance
  ansible.builtin.include_tasks: {file: certificates.yml, apply: {tags: [redis, redis_configure]}}
  vars: {__redis_tls: "{{ __redis_certificates }}"}
  when: __redis_certificates.is_needed
  tags: [redis, redis_configure]

- name: Apply the primary's new address or port before reconfiguring its replicas
  cistern.core.redis_config:
    phase: change
    instance: "{{ __redis_instance }}"
  when: inventory_hostname in __redis_plan.selected.moved_primaries.values() and not ansible_check_mode and __redis_rollout.configures
  tags: [redis, redis_configure]
