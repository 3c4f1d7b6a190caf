---
# Writes the application's .env file on the group `app`: Redis and Citus addresses, passwords and cache settings.
#
#   ansible-playbook -i inventories/<environment> cistern.core.app_env
#
# Run it after site.yml whenever a password, an address or the members of a deployment change.
# Variables: docs/reference/app-env.md. Page: docs/applications/app-env.md.
# Tags: app_env.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Read the Redis servers' TLS settings
  ansible.builtin.import_playbook: plays/read_tls.yml

- name: Check that the inventory has application hosts
  hosts: all
  gather_facts: false
  tags: [app_env]
  tasks:
    - name: Fail if the inventory has no application hosts
      ansible.builtin.assert:
        that: groups.app | default([]) != []
        fail_msg: >-
          [APP_GROUP_EMPTY] The group app has no hosts. Add the hosts that need the .env file to it. No host was touched.
        quiet: true
      run_once: true

- name: Configure the application
  # The rotation playbooks import this one even if the inventory has no group app. redis_rotate.yml passes the hosts of its target.
  hosts: "{{ __cistern_hosts.applications | default('app' if 'app' in groups else 'all:!all') }}"
  become: true
  gather_facts: false
  # A validation error stops all hosts.
  any_errors_fatal: true
  tags: [app_env]
  tasks:
    - name: Write the .env file
      ansible.builtin.import_role:
        name: cistern.core.app_env
        rolespec_validate: false
