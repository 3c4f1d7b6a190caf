---
# Restores a backup into a running deployment. It blocks writes, suspends failover and saves the current data first.
# Without redis_restore_to, it lists the backups.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_restore -e cistern_target=<deployment>
#   ... -e redis_restore_to=latest             the newest backup; or an ID, or a time such as '2026-11-28 20:15'
#   ... -e redis_restore_source=<deployment>   uses the backups of another deployment
#   ... -e redis_restore_families=a,b          restores only these key families; -a,-b excludes them
#   ... --check                                prints the steps and changes nothing
#
# Variables: cistern_target, redis_restore_to, redis_restore_source, redis_restore_families. Page: docs/recovery/redis-restore.md.
# Tags: redis, redis_restore. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Restore Redis
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Restore a backup
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: restore
        rolespec_validate: false
