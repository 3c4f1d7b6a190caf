---
# Deploys the example chat application to the group `app`, one host at a time.
#
#   ansible-playbook -i inventories/<environment> examples/app.yml
#
# Requires `app_example: true`. Run site.yml first.
# The role is in examples/, so this playbook needs a Cistern checkout. Page: docs/applications/example.md.
# Tags: app.

- name: Check the inventory groups
  ansible.builtin.import_playbook: ../playbooks/plays/preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Check that the inventory has application hosts
  hosts: all
  gather_facts: false
  tags: [app]
  tasks:
    - name: Fail if no host is set to run the example application
      ansible.builtin.assert:
        that: groups.app | default([]) | map('extract', hostvars) | selectattr('app_example', 'defined') | map(attribute='app_example') | map('bool') is any
        fail_msg: >-
          [APP_EXAMPLE_NOT_ENABLED] The example is not enabled on any host.
          Add a host to the group app and set app_example: true for it. No host was touched.
        quiet: true
      run_once: true

- name: Validate all application hosts before the first one is changed
  hosts: app
  gather_facts: false
  any_errors_fatal: true
  tags: [app]
  tasks:
    - name: Validate the example application's variables
      ansible.builtin.import_role:
        name: app_example
        tasks_from: validate
        rolespec_validate: false
      when: app_example | default(false) | bool

- name: Deploy the example application
  hosts: app
  become: true
  gather_facts: false
  # The other hosts serve requests during a restart. A host that fails to start stops the run.
  serial: 1
  any_errors_fatal: true
  tags: [app]
  tasks:
    # With `when` on the role, Ansible would still evaluate each task's `loop` and `delegate_to`.
    - name: Skip hosts that do not run the example application
      ansible.builtin.meta: end_host
      when: not app_example | default(false) | bool

    - name: Apply the example application role
      ansible.builtin.import_role:
        name: app_example
        rolespec_validate: false
