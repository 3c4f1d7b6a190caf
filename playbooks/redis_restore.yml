---
# Restores a backup into a deployment that runs: writes are refused meanwhile, no Sentinel fails over, the present data is saved
# first, the replicas follow.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_restore.yml -e redis_restore=<deployment>
#                                             lists what there is
#   ... -e redis_restore_from=latest          the newest one; or an id, or a time such as '2026-11-28 20:15'
#   ... -e redis_restore_source=<deployment>  of another deployment
#   ... -e redis_restore_families=a,b         these key families alone; -a,-b leaves them out
#   ... --check                               prints the steps and takes none
#
# Variables: redis_restore, redis_restore_from, redis_restore_source, redis_restore_families. Page: docs/redis-restore.md.
# Tags: redis, redis_restore. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, restore
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Restore a backup
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: restore
        rolespec_validate: false
