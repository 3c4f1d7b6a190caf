---
# Locks the deployments in __redis_lock_targets (deployment or host names; by default those that need changes) until
# ansible-playbook exits. See docs/concepts/locking.md.

- name: Prevent concurrent Cistern runs
  cistern.core.deployment_lock:
    name: "{{ __redis_lock.name }}"
  loop: "{{ lookup('cistern.core.spec', 'redis.locks') }}"
  loop_control:
    loop_var: __redis_lock
    label: "{{ __redis_lock.name }}"
  delegate_to: "{{ __redis_lock.host }}"
  run_once: true
  tags: [always]
