---
- name: Validate the Redis variables
  cistern.core.redis_check: {applications: true}
  register: __redis_check
  run_once: true
  check_mode: false
  when: __app_env_services.redis

- name: Validate the cache variables
  cistern.core.cache_check:
  register: __cache_check
  run_once: true
  check_mode: false
  when: __app_env_services.redis

- name: Validate the Citus variables
  cistern.core.citus_check:
  register: __citus_check
  run_once: true
  check_mode: false
  when: __app_env_services.citus

- name: Validate the application's variables
  ansible.builtin.assert:
    that: __app_env_errors == []
    fail_msg: "[APP_ENV_INVALID] The variables for the .env file have errors. No host was changed.\n- {{ __app_env_errors | join('\n- ') }}"
    quiet: true
  run_once: true
