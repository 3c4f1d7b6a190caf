---
# Locks a Redis deployment, on the candidate hosts in __cache_locks, until ansible-playbook exits. See docs/concepts/locking.md.

- name: Prevent concurrent Cistern runs
  cistern.core.deployment_lock:
    name: "{{ __cache_lock.name }}"
  loop: "{{ __cache_locks }}"
  loop_control:
    loop_var: __cache_lock
    label: "{{ __cache_lock.name }}"
  register: __cache_locked
  delegate_to: "{{ __cache_lock.host }}"
  run_once: true
  tags: [always]
