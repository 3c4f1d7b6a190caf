---
# Installs the packages into a machine image. It writes no password and starts nothing. See docs/integration/image.md.

- name: Install Redis into the image
  vars:
    ansible_pipelining: true
    __cistern_operation: redis_image
    __redis_apt: "{{ lookup('cistern.core.spec', 'redis_image.packages') }}"
  tags: [redis, redis_install]
  block:
    - name: Validate the variables
      ansible.builtin.import_tasks: validate.yml

    - name: Inspect the packages
      cistern.core.observe:
        requests: "{{ query('cistern.core.spec', 'redis_image.observation') }}"
      register: __redis_observed
      check_mode: false

    - name: Check that the host has no Redis server
      ansible.builtin.assert:
        that: __redis_error == ''
        fail_msg: "{{ __redis_error }}"
        quiet: true
      vars: {__redis_error: "{{ lookup('cistern.core.spec', 'redis_image.error') }}"}

    - name: Configure the APT repository, the version pin and the systemd preset
      ansible.builtin.include_tasks: repository.yml
      when: __redis_apt.changes_repository

    - name: Install Redis
      ansible.builtin.import_tasks: install.yml

    # A build that was interrupted, or an earlier step of it, may have enabled them.
    - name: Disable the services
      ansible.builtin.systemd_service:
        name: "{{ __redis_unit }}"
        enabled: false
      loop: "{{ lookup('cistern.core.spec', 'redis_image.units') }}"
      loop_control:
        loop_var: __redis_unit
      environment: {SYSTEMD_OFFLINE: "1"}
      when: __redis_apt.missing == [] or not ansible_check_mode

    - name: Inspect the installed packages
      cistern.core.observe:
        requests: "{{ query('cistern.core.spec', 'redis_image.observation') }}"
      register: __redis_observed
      check_mode: false

    - name: Check the version and hold the packages
      ansible.builtin.import_tasks: hold.yml
