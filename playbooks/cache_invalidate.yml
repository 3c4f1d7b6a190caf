---
# Deletes cache keys: those affected by an event, a whole key family, or all keys.
#
#   ansible-playbook -i inventories/<environment> cistern.core.cache_invalidate -e 'cache_event=message_sent user1=7 user2=42'
#   ... -e cache_family=user_profile     deletes all keys of a family
#   ... -e cache_flush=true              deletes all keys of database 0; requires -e cistern_confirm=<deployment>
#   ... -e cistern_target=<deployment>   selects the deployment if several have key families
#   ... --check                          reports the keys and deletes nothing
#
# It runs SCAN and UNLINK on the primary in bounded batches. The inventory defines the events and families.
# Page: docs/applications/cache.md.
# Tags: cache, cache_invalidate. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Invalidate the cache
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  # Only root can read the client certificate's key.
  become: true
  gather_facts: false
  tasks:
    - name: Delete the stale keys
      ansible.builtin.import_role:
        name: cistern.core.cache
        tasks_from: invalidate
        rolespec_validate: false
