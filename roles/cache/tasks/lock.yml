---
# Locks the Redis deployment __cache_lock_target until ansible-playbook exits. See docs/locking.md.

- name: Lock | Lock the deployment
  cistern.core.deployment_lock:
    name: "{{ __cache_lock.name }}"
  loop: "{{ __cache_check.members | cistern.core.lock_candidates('redis', [__cache_lock_target]) }}"
  loop_control:
    loop_var: __cache_lock
    label: "{{ __cache_lock.name }}"
    break_when: __cache_locked is failed
  register: __cache_locked
  delegate_to: "{{ __cache_lock.host }}"
  run_once: true
  tags: [always]
