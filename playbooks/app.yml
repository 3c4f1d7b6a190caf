---
# The example application on the hosts of the group `app`: a chat on the Redis and the Citus of the inventory, one host after the other.
#
#   ansible-playbook -i inventories/<environment> playbooks/app.yml
#
# Run it after site.yml, where the inventory says `app_example: true`. A second run changes nothing.
# Variables: docs/reference/app-example.md. Page: docs/application.md.
# Tags: app.

- name: Application, its place in the inventory
  hosts: all
  gather_facts: false
  tags: [app]
  tasks:
    - name: Require hosts that run the example
      ansible.builtin.assert:
        that: groups[cistern_groups.app | default('app')] | default([]) | intersect(lookup('cistern.core.spec', 'app_example.hosts')) != []
        fail_msg: >-
          [APP_EXAMPLE_NOT_ENABLED] No host of the inventory runs the example;
          put one into the group app, and write app_example: true for it. No host was touched.
        quiet: true
      run_once: true

- name: Application
  # without the group the first play has ended the run, and a pattern that matches nothing would hide its sentence
  hosts: "{{ 'app' if 'app' in groups else 'all' }}"
  become: true
  gather_facts: false
  # while one is restarted the others answer; one that does not come back stops the run
  serial: 1
  any_errors_fatal: true
  tags: [app]
  tasks:
    - name: Converge the application
      ansible.builtin.import_role:
        name: app_example
        # the role's own check says the same and more, of all hosts at once
        rolespec_validate: false
      when: app_example | default(false) | bool
