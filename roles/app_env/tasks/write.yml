---
- name: Require the CA certificates on the controller
  ansible.builtin.assert:
    that: __app_env_missing_authorities == []
    fail_msg: >-
      [APP_CA_MISSING] The controller lacks {{ __app_env_missing_authorities | join(' and ') }}, so the application could not verify its servers.
      Restore the directory, or run cistern.core.site first to create a new CA. Nothing was changed.
    quiet: true

- name: Query which role of the application's pairs is in use  # noqa: no-log-password - the option has no_log, and the items are hosts
  cistern.core.citus_password:
    phase: observe
    database: postgres
    port: "{{ __app_env_coordinator.port }}"
    roles: "{{ __citus_check.roles }}"
    limits_in: "{{ __citus_check.database }}"
    password: "{{ lookup('cistern.core.spec', 'app_env.database_password') }}"
    users: "{{ lookup('cistern.core.spec', 'app_env.database_users') }}"
  register: __app_env_login
  delegate_to: "{{ __app_env_coordinator.host | default(inventory_hostname) }}"
  loop: "{{ lookup('cistern.core.spec', 'app_env.coordinators') }}"
  loop_control:
    loop_var: __app_env_coordinator
    label: "{{ __app_env_coordinator.host }}"
  run_once: true
  # The file is written even while the database is down.
  failed_when: false
  ignore_unreachable: true
  # Without this, any_errors_fatal would stop the run.
  ignore_errors: true
  when:
    - __app_env_services.citus
    # Within the loop, the register holds the result of the previous coordinator.
    - not __app_env_login.is_primary | default(false)

- name: Read the database role from the existing .env file if PostgreSQL did not respond
  ansible.builtin.command:
    # The application's user may have replaced the file with a link or a pipe.
    argv: [runuser, -u, "{{ __app_env_file.owner or 'root' }}", --,
           grep, -E, --quiet, --devices=skip, "{{ __app_env_second_role_pattern }}", "{{ __app_env_file.path }}"]
  register: __app_env_present
  changed_when: false
  # A missing file means the first role.
  failed_when: false
  check_mode: false
  when: __app_env_services.citus and lookup('cistern.core.spec', 'app_env.database_role') == ''

- name: Install the application's TLS client certificate
  ansible.builtin.include_tasks:
    file: certificate.yml
    apply:
      tags: [app_env]
  when: __app_env_client != {}

- name: Update the .env file
  cistern.core.env_file:
    path: "{{ __app_env_file.path }}"
    assignments: "{{ __app_env_file.assignments }}"
    files: "{{ __app_env_file.files }}"
    owner: "{{ __app_env_file.owner }}"
    group: "{{ __app_env_file.group }}"
    notes: "{{ __app_env_file.notes }}"
    omitted: "{{ __app_env_file.omitted }}"
    has_client_key: "{{ __app_env_file.has_client_key }}"
    client_key: "{{ __app_env_client.server.key | default('') }}"
    host: "{{ __app_env_file.host }}"
    records: "{{ __app_env_records }}"
    restarts: "{{ app_env_restart != '' }}"
    has_new_certificate: "{{ __app_env_certificate.renewal_reason | default('') != '' }}"
    undeclared_proxies: "{{ lookup('cistern.core.spec', 'proxy.undeclared_units') }}"
    frozen: "{{ __app_env_file.frozen }}"
    protected_urls: "{{ __app_env_file.protected_urls }}"
    database_login: "{{ __app_env_file.database_login | default(omit, true) }}"
    logins: "{{ __app_env_file.logins }}"
    confirm: "{{ __app_env_file.confirm }}"
    libraries: "{{ {'dotenv': 'python3-dotenv', 'redis': 'python3-redis'} | combine({'psycopg2': 'python3-psycopg2'} if __app_env_services.citus else {}) }}"
  register: __app_env_written

- name: Warn about logins that the rotation cannot update
  ansible.builtin.debug:
    msg: >-
      [APP_ENV_LOGIN_NOT_ROTATED] You set {{ __app_env_written.own_logins | join(', ') }} in {{ __app_env_file.path }} yourself.
      If a line has the old password, update it and restart the application before the grace period ends.
  when: __app_env_written.own_logins != [] and __cistern_operation | default('') in ['redis_rotate', 'citus_rotate']

- name: Restart the application
  ansible.builtin.command:
    cmd: "{{ 'systemctl restart ' ~ app_env_restart if app_env_restart is match('[\\w@.:-]+\\.service$') else app_env_restart }}"
  register: __app_env_restarted
  changed_when: true
  # The other hosts keep serving while one restarts.
  throttle: 1
  # An interrupted rotation may already have written the file.
  when: >-
    app_env_restart != '' and (__app_env_written.needs_restart or __app_env_certificate.renewal_reason | default('') != ''
                               or __app_env_written.restart_marker != ''
                               or __cistern_operation | default('') in ['redis_rotate', 'citus_rotate'])

# Until then, each run repeats the restart.
- name: Record that the application has restarted
  ansible.builtin.file:
    path: "{{ __app_env_written.restart_marker }}"
    state: absent
  when: __app_env_written.restart_marker != '' and __app_env_restarted is not failed

- name: Install the Python libraries that doctor.yml needs
  cistern.core.apt:
    name: "{{ __app_env_written.missing_packages }}"
    update_cache: true
    cache_valid_time: 3600
  register: __app_env_libraries_installed
  # The application does not need them, so a failure must not interrupt a password rotation. The doctor warns instead.
  ignore_errors: true
  when: __app_env_written.missing_packages != [] and app_env_doctor_libraries | bool
