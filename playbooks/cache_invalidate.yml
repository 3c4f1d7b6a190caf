---
# Drops what is stale from a cache: what an event makes stale, a whole family, or every key.
#
#   ansible-playbook -i inventories/<environment> playbooks/cache_invalidate.yml -e 'event=message_sent user1=7 user2=42'
#   ... -e family=user_profile      every key of a family
#   ... -e flush=<deployment>       every key of database 0; its name is the confirmation
#   ... --check                     shows what would be dropped, and drops nothing
#
# Keys are found by SCAN and dropped by UNLINK, in bounded batches, at the primary. Events and families are those of the inventory.
# Variables: event and its arguments, family, flush; cache_invalidate names the deployment where several have families.
# Page: docs/cache-invalidate.md. Tags: cache, cache_invalidate. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Cache, invalidation
  hosts: redis
  # what a machine shows to servers that ask for a certificate is root's
  become: true
  gather_facts: false
  tasks:
    - name: Drop what is stale
      ansible.builtin.import_role:
        name: cistern.core.cache
        tasks_from: invalidate
        rolespec_validate: false
