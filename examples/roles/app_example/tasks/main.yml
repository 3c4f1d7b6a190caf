---
- name: Validate the example application's variables
  ansible.builtin.import_tasks: validate.yml

- name: Validate the variables of the .env file
  ansible.builtin.import_role:
    name: cistern.core.app_env
    tasks_from: validate
    rolespec_validate: false

- name: Install the example application's files
  cistern.core.systemd_units:
    files: "{{ [__app_example_file | combine({'path': '/etc/sysusers.d/chat.conf', 'template': 'etc/sysusers.d/chat.conf.j2'})] + __app_example_files }}"
    users: ["{{ app_env_owner }}"]
    # The doctor connects to Redis from this host.
    packages: [python3-venv, python3-redis]
    checks:
      - command: [python3, -c, "import sys; sys.exit(sys.version_info < (3, 11) and '[APP_PYTHON_TOO_OLD] The example needs Python 3.11 or later.')"]
        files: ["{{ __app_example_dir }}/"]
    # The port and the unit names must be free.
    claims:
      host: "{{ inventory_hostname }}"
      managed_units: [chat.service, chat.socket]
      ports:
        - {label: app_example_port, variable: app_example_port, port: "{{ app_example_port | int }}", addresses: [0.0.0.0, '::']}
      units:
        - {label: app_example, unit: chat.service, program: uvicorn}
        - {label: app_example, unit: chat.socket, program: systemd}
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
  # On Ubuntu, needrestart would restart other services.
  environment: {NEEDRESTART_SUSPEND: "1"}
  when: __app_example_written.missing != [] and (not ansible_check_mode or __app_example_written.versions_unknown_reason == '')

- name: Install the pinned Python libraries
  ansible.builtin.command:
    argv: [sh, -euc, "{{ __app_example_libraries }}"]
    creates: "{{ __app_example_release }}/venv/complete/os.py"

- name: Write the .env file
  ansible.builtin.import_role:
    name: cistern.core.app_env
    tasks_from: write
    rolespec_validate: false
  vars:
    # The service is restarted below, once for all changes.
    app_env_restart: ''

# The service's user cannot read the file with the owner's URL.
- name: Create missing tables as the owner of the database
  ansible.builtin.command:
    argv: [runuser, --user, "{{ app_env_migration_owner }}", --, sh, -aec, '. "$0"; exec "$@"', "/etc/cistern-migrate{{ app_env_path }}",
           "{{ __app_example_release }}/venv/bin/python", "{{ __app_example_release }}/migrate.py", "{{ __app_example_release }}/chat.sql"]
    chdir: /
  register: __app_example_migrated
  changed_when: __app_example_migrated.stdout | default('') != ''
  when: app_env_migration_owner != ''

- name: Distribute the tables
  cistern.core.citus_table:
    database: "{{ __citus_check.database }}"
    port: "{{ __app_example_coordinator.port }}"
    tables: "{{ hostvars[__app_example_coordinator.host].citus_tables | default({}) }}"
  delegate_to: "{{ __app_example_coordinator.host }}"

# systemd keeps the socket open while the service restarts, so new connections wait instead of failing.
- name: Install and start the application's systemd units
  cistern.core.systemd_units:
    files:
      - {path: /etc/systemd/system/chat.socket, template: etc/systemd/system/chat.socket.j2, owner: root, group: root, mode: '0644'}
      - {path: /etc/systemd/system/chat.service, template: etc/systemd/system/chat.service.j2, owner: root, group: root, mode: '0644'}
    units:
      - {name: chat.socket, files: [/etc/systemd/system/chat.socket]}
      - name: chat.service
        files: "{{ ['/etc/systemd/system/chat.service', __app_example_release ~ '/venv/pyvenv.cfg', app_env_path] + __app_example_env_files }}"
        ready: http://127.0.0.1:{{ app_example_port }}/health
  register: __app_example_run

- name: Remove previous releases of the example application
  ansible.builtin.command:
    # Only names that look like a release hash are removed.
    argv: [find, "{{ __app_example_dir }}", -maxdepth, '1', -name, "{{ '[0-9a-f]' * 12 }}", '!', -path, "{{ __app_example_release }}", -exec, rm, -r, '{}', +]
  changed_when: true
  when: __app_example_run is changed and not ansible_check_mode
