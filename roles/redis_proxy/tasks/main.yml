---
- name: Validate the Redis and proxy variables
  cistern.core.redis_check:
  register: __redis_check
  run_once: true
  check_mode: false

- name: Install HAProxy and the proxy's credentials
  ansible.builtin.include_tasks: install.yml
  when: __redis_proxy_health is not none

- name: Configure the proxy, or remove it
  cistern.core.systemd_units:
    service: "{{ __redis_proxy_units }}"
    fail_if_refused: true

- name: Check that each listener reaches a primary
  cistern.core.redis_proxy_health:
    proxy: "{{ __redis_proxy_health }}"
  when: __redis_proxy_health is not none and not ansible_check_mode
