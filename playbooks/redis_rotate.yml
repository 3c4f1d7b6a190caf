---
# Other passwords for the clients of a deployment, and none is refused meanwhile: each server takes both, the applications get the new ones
# and restart, and when nobody needs the old ones any more, they are forgotten.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_rotate.yml -e redis_rotate=<deployment>
#
# Write the new ones over the old ones in the inventory before: redis_password, redis_sentinel_password, those of redis_users.
# Killed anywhere, the same command goes on. Page: docs/redis-rotate.md.
# Tags: those of app_env.yml and redis.yml, such as redis, redis_rotate. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, all who share the passwords
  hosts: all
  gather_facts: false
  tasks:
    - name: Refuse where one of them is not in the run
      ansible.builtin.import_role: {name: cistern.core.redis, tasks_from: validate, rolespec_validate: false}
      vars: {__redis_validate_target: redis_rotate}
      tags: [always]

- name: Redis, two passwords at once
  hosts: ~^(redis|redis_sentinel)$
  become: true
  gather_facts: false
  # one server without a new password refuses clients that have it
  any_errors_fatal: true
  # one that is out of reach would end this play alone, and applications would get the new ones
  max_fail_percentage: 0
  tasks:
    - name: Accept the new passwords beside the old ones
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: rotate
        rolespec_validate: false

- name: The applications
  ansible.builtin.import_playbook: app_env.yml
  when: groups.app | default([]) != []

- name: Redis, clients with old passwords
  hosts: redis
  become: true
  gather_facts: false
  # the old ones are forgotten everywhere or nowhere
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Wait until nobody needs them any more
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: rotated
        rolespec_validate: false

- name: The new passwords alone
  ansible.builtin.import_playbook: redis.yml
