---
# Backs up every deployment that has redis_backup now. redis.yml installs the timers for scheduled backups, and must have run first.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_backup
#   ... -e cistern_target=<deployment>   backs up only this deployment
#   ... --check                          prints the steps and changes nothing
#
# Variables: docs/reference/redis.md. Page: docs/recovery/redis-backup.md.
# Tags: redis, redis_backup. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Back up Redis
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Take the backups
      ansible.builtin.import_role: {name: cistern.core.redis, tasks_from: backup, rolespec_validate: false}

    - name: Report health problems and the run summary
      ansible.builtin.import_role: {name: cistern.core.health, rolespec_validate: false}
      tags: [always, health]
