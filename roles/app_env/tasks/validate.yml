---
# Wrong input ends here: all errors at once, before a host is touched.

- name: Validate | Validate the inventory of Redis
  cistern.core.redis_check:
  register: __redis_check
  run_once: true
  check_mode: false
  when: groups.redis | default([]) != []

- name: Validate | Validate the key families of the caches
  cistern.core.cache_check:
  register: __cache_check
  run_once: true
  check_mode: false
  when: groups.redis | default([]) != []

- name: Validate | Validate the inventory of Citus
  cistern.core.citus_check:
  register: __citus_check
  run_once: true
  check_mode: false
  when: groups.citus | default([]) != []

- name: Validate | Validate the variables of the application
  ansible.builtin.assert:
    that: __app_env_errors == []
    fail_msg: "[APP_ENV_INVALID] The .env has errors. No host was touched.\n- {{ __app_env_errors | join('\n- ') }}"
    quiet: true
  run_once: true
