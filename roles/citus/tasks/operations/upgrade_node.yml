---
# The old server keeps running until the new binaries and libraries have been tested.

- name: Silence the alerts of the planned work
  ansible.builtin.import_tasks: ../../../monitoring/tasks/silence.yml
  vars: {__cistern_silenced_hosts: ["{{ __citus_batch }}"]}

- name: Upgrade one node
  when:
    - inventory_hostname == __citus_batch
    - __citus_failures == []
  # Otherwise the rescue section could end the run with exit code 0.
  any_errors_fatal: false
  block:
    - name: Add the repositories and their keys
      cistern.core.managed_files:
        files: "{{ __citus_packages.files }}"

    - name: Keep a copy of the installed packages
      ansible.builtin.command:
        argv: >-
          {{ ['bash', '-c', lookup('ansible.builtin.file', 'copy-packages.sh'), 'copy-packages', __citus_copies,
          'postgresql-' ~ postgresql_version ~ '*'] + __citus_packages.replaced + __citus_packages.upgrades | list }}
        creates: "{{ __citus_copies }}"
        expand_argument_vars: false
      when: __citus_packages.upgrades != {} and not ansible_check_mode

    # APT 3 does not remove a held package to resolve a conflict, even with --allow-change-held-packages.
    - name: Remove the apt hold on the previous Citus series
      cistern.core.apt:
        name: "{{ __citus_packages.replaced }}"
        selection: install
      when: __citus_packages.replaced != [] and not ansible_check_mode

    - name: Install the packages without a restart
      cistern.core.apt:
        name: "{{ __citus_offered.install }}"
        state: present
        update_cache: true
        allow_change_held_packages: true
      when: __citus_packages.upgrades != {} and not ansible_check_mode

    - name: Load the upgraded unit files
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: __citus_packages.upgrades != {} and not ansible_check_mode

    - name: Check that the upgraded libraries load, then restart PostgreSQL
      cistern.core.citus_server:
        phase: restart
        node: "{{ __citus_server }}"
        upgrades: "{{ __citus_packages.upgrades }}"

    # A skipped import would overwrite the other nodes' observations.
    - name: Inspect the node after the upgrade
      ansible.builtin.include_tasks:
        file: ../inspect_node.yml
        apply:
          tags: [citus, citus_upgrade]

    - name: Set or remove the apt hold on the packages
      cistern.core.apt:
        name: "{{ __citus_packages.wrongly_held }}"
        selection: "{{ __citus_packages.selection }}"
      when: __citus_packages.wrongly_held != []
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        __citus_failure: "{{ inventory_hostname }}: {{ ansible_failed_result.msg | default(ansible_failed_task.name) }}"
