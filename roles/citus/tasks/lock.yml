---
# Locks the cluster until ansible-playbook exits. See docs/concepts/locking.md.

- name: Prevent concurrent Cistern runs
  cistern.core.deployment_lock:
    name: "{{ __citus_lock.name }}"
  loop: "{{ __citus_locks }}"
  loop_control:
    loop_var: __citus_lock
    label: "{{ __citus_lock.name }}"
  register: __citus_locked
  delegate_to: "{{ __citus_lock.host }}"
  run_once: true
  tags: [always]
