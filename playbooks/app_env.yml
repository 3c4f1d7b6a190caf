---
# The application's .env on the hosts of the group `app`: where its Redis and its database are, the passwords, the cache settings.
#
#   ansible-playbook -i inventories/<environment> playbooks/app_env.yml
#
# Run it after site.yml when a password, an address or the hosts of a deployment change. A second run changes nothing.
# Variables: docs/reference/app-env.md. Page: docs/app-env.md.
# Tags: app_env.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Application, its place in the inventory
  hosts: all
  gather_facts: false
  tags: [app_env]
  tasks:
    - name: Require application hosts
      ansible.builtin.assert:
        that: groups.app | default([]) != []
        fail_msg: >-
          [APP_GROUP_EMPTY] The inventory has no host in the group app; put the hosts that get the .env into it. No host was touched.
        quiet: true
      run_once: true

- name: Application
  # The rotation playbooks import this one even if the inventory has no group app.
  hosts: "{{ 'app' if 'app' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  # a wrong inventory stops every host, not only the one it names
  any_errors_fatal: true
  tags: [app_env]
  tasks:
    - name: Write the .env of the application
      ansible.builtin.import_role:
        name: cistern.core.app_env
        rolespec_validate: false
