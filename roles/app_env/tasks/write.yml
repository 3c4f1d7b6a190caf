---
# What was validated becomes a file, and the application is told of it.

- name: Write | Refuse where the application would trust nobody
  ansible.builtin.assert:
    that: __app_env_lacks == []
    fail_msg: >-
      [APP_CA_MISSING] {{ __app_env_lacks | join(' and ') }}
      {{ 'is' if __app_env_lacks | length == 1 else 'are' }} not on the controller, and the application would
      trust nobody. Bring the folder back, or run playbooks/site.yml first, which makes a new one. Nothing was changed.
    quiet: true

- name: Write | Observe as whom the application logs in to its database
  cistern.core.citus_password:
    phase: observe
    database: postgres
    port: "{{ __app_env_cluster.coordinator.port }}"
    roles: "{{ __app_env_cluster.roles }}"
    password: "{{ hostvars[__app_env_cluster.coordinator.host].citus_password }}"
  register: __app_env_login
  delegate_to: "{{ __app_env_cluster.coordinator.host | default(inventory_hostname) }}"
  run_once: true
  # the .env of a cache is written also while the database is down
  failed_when: false
  ignore_unreachable: true
  # any_errors_fatal would end the run all the same
  ignore_errors: true
  when: __app_env_cluster != {}

- name: Write | Take it from the present .env where the server does not answer
  ansible.builtin.command:
    argv: [grep, --quiet, "^DATABASE_URL=.*//{{ __app_env_cluster.roles[1] }}:", "{{ __app_env_file.path }}"]
  register: __app_env_present
  changed_when: false
  # that it is not there is an answer
  failed_when: false
  check_mode: false
  when: __app_env_cluster != {} and __app_env_login.role | default('') == ''

- name: Write | Give the application a certificate
  ansible.builtin.include_tasks:
    file: certificate.yml
    apply:
      tags: [app_env]
  when: __app_env_shown != {}

- name: Write | Write the .env
  cistern.core.managed_files:
    files: "{{ __app_env_files }}"
  register: __app_env_written

- name: Write | Restart the application
  ansible.builtin.command:
    cmd: "{{ 'systemctl restart ' ~ app_env_restart if app_env_restart is match('[\\w@.:-]+\\.service$') else app_env_restart }}"
  register: __app_env_restarted
  changed_when: true
  # while one starts the others answer
  throttle: 1
  # a rotation that was interrupted may have written it before
  when: >-
    app_env_restart != '' and (__app_env_written is changed or __app_env_certificate.why | default('') != ''
                               or redis_rotate is defined or citus_rotate is defined)
