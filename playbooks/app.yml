---
# The example application on the hosts of the group `app`: a chat on the Redis and the Citus of the inventory, one host after the other.
#
#   ansible-playbook -i inventories/<environment> playbooks/app.yml
#
# Run it after site.yml, where the inventory says `app_example: true`. A second run changes nothing.
# Variables: docs/reference/app-example.md. Page: docs/application.md.
# Tags: app.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Application, its place in the inventory
  hosts: all
  gather_facts: false
  tags: [app]
  tasks:
    - name: Require hosts that run the example
      ansible.builtin.assert:
        that: groups.app | default([]) | intersect(lookup('cistern.core.spec', 'app_example.hosts')) != []
        fail_msg: >-
          [APP_EXAMPLE_NOT_ENABLED] No host of the inventory runs the example;
          put one into the group app, and write app_example: true for it. No host was touched.
        quiet: true
      run_once: true

- name: Application
  hosts: app
  become: true
  gather_facts: false
  # while one is restarted the others answer; one that does not come back stops the run
  serial: 1
  any_errors_fatal: true
  tags: [app]
  tasks:
    - name: Converge the application
      ansible.builtin.import_role:
        name: cistern.core.app_example
        rolespec_validate: false
      when: app_example | default(false) | bool
