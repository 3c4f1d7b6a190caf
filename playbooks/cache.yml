---
# Installs the cache jobs on the Redis hosts, including cache warming on a schedule and after a restart or failover.
#
#   ansible-playbook -i inventories/<environment> cistern.core.cache
#
# Run redis.yml first: it creates the jobs' users. Variables: docs/reference/cache.md.
# Tags: cache, cache_install. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Provision the cache warming and metrics services
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Apply the cache role
      ansible.builtin.import_role: {name: cistern.core.cache, rolespec_validate: false}

    - name: Report health problems and the run summary
      ansible.builtin.import_role: {name: cistern.core.health, rolespec_validate: false}
      tags: [always, health]
