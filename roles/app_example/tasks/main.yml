---
- name: Validate the example application's variables
  ansible.builtin.assert:
    that: __app_example_errors == []
    fail_msg: "[APP_EXAMPLE_INVALID] The example application's variables have errors. No host was changed.\n- {{ __app_example_errors | join('\n- ') }}"
    quiet: true
  run_once: true

- name: Validate the variables of the .env file
  ansible.builtin.import_role:
    name: app_env
    tasks_from: validate
    rolespec_validate: false

- name: Install the example application's files
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'app_example.installation') }}"
  register: __app_example_written

- name: Fail if the host cannot run the example application
  ansible.builtin.assert:
    that: __app_example_written.refused == []
    fail_msg: "[APP_EXAMPLE_PREFLIGHT_FAILED] The example cannot run on {{ inventory_hostname }}.
      Nothing was changed there.\n- {{ __app_example_written.refused | join('\n- ') }}"
    quiet: true

- name: Install the package for virtual environments
  ansible.builtin.apt:
    name: "{{ __app_example_written.missing }}"
    install_recommends: false
    update_cache: true
    # Package lists up to an hour old are sufficient if they contain the packages.
    cache_valid_time: "{{ 3600 if __app_example_written.versions_unknown_reason == '' else 0 }}"
    lock_timeout: 600
  when: __app_example_written.missing != [] and (not ansible_check_mode or __app_example_written.versions_unknown_reason == '')

- name: Install the pinned Python libraries
  ansible.builtin.command:
    argv: [sh, -euc, "{{ __app_example_libraries }}"]
    creates: "{{ __app_example_release }}/venv/complete/os.py"

- name: Write the .env file
  ansible.builtin.import_role:
    name: app_env
    tasks_from: write
    rolespec_validate: false
  vars:
    # The service is restarted below, once for all changes.
    app_env_restart: ''

# This uses the application's database role and host, so missing permissions show before the service starts.
- name: Create missing tables
  ansible.builtin.command:
    argv: "{{ lookup('cistern.core.spec', 'app_example.migration') }}"
  register: __app_example_migrated
  changed_when: __app_example_migrated.stdout | default('') != ''

- name: Distribute the tables
  cistern.core.citus_table:
    database: "{{ __citus_check.database }}"
    port: "{{ __app_example_coordinator.port }}"
    tables: "{{ lookup('cistern.core.spec', 'app_example.tables') }}"
  delegate_to: "{{ __app_example_coordinator.host }}"

- name: Install and start the application's systemd units
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'app_example.units') }}"
  register: __app_example_run

- name: Remove previous releases of the example application
  ansible.builtin.command:
    # Only names that look like a release hash are removed.
    argv: [find, "{{ __app_example_dir }}", -maxdepth, '1', -name, "{{ '[0-9a-f]' * 12 }}", '!', -path, "{{ __app_example_release }}", -exec, rm, -r, '{}', +]
  changed_when: true
  when: __app_example_run is changed and not ansible_check_mode
