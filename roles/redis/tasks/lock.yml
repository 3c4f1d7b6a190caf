---
# Locks the deployments in __redis_lock_targets (deployment or host names; by default those that need changes) until
# ansible-playbook exits. See docs/locking.md.

- name: Lock | Lock the deployment
  cistern.core.deployment_lock:
    name: "{{ __redis_lock.name }}"
  loop: "{{ __redis_check.members | cistern.core.lock_candidates('redis', __redis_lock_targets | default(__redis_due.due.hosts)) }}"
  loop_control:
    loop_var: __redis_lock
    label: "{{ __redis_lock.name }}"
    break_when: __redis_locked is failed
  register: __redis_locked
  delegate_to: "{{ __redis_lock.host }}"
  run_once: true
  tags: [always]
