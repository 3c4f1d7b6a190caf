---
# Tests a restore and measures its duration: restores the newest backup of a deployment into a scratch deployment.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_restore_test -e cistern_target=<scratch> -e redis_restore_test_source=<deployment>
#   ... --check   prints the steps and changes nothing
#
# The scratch hosts must be in the group redis_restore_test. Their data is replaced.
# Variables: cistern_target, redis_restore_test_source. Page: docs/recovery/redis-restore.md.
# Tags: redis, redis_restore, redis_restore_test. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Test a Redis restore
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Restore the newest backup into the test deployment
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: restore_test
        rolespec_validate: false
