---
# Rotates the passwords of a deployment without downtime. It adds the new passwords, updates and restarts the applications, and
# revokes the old passwords when no client uses them.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_rotate -e cistern_target=<deployment>
#   ... -e cistern_target=<deployment>,<deployment>   rotates several deployments together
#
# Set the new redis_password, redis_sentinel_password or redis_users passwords first.
# If the run is interrupted, rerun it to resume. Page: docs/redis/rotate.md.
# Tags: those of app_env.yml and redis.yml, such as redis, redis_rotate. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Leave out the other deployments
  ansible.builtin.import_playbook: plays/select_target.yml

- name: Check that the run includes all hosts affected by the password rotation
  hosts: all
  gather_facts: false
  tasks:
    - name: Fail if the run excludes a host that uses the rotated passwords
      cistern.core.redis_check:
      register: __redis_check
      run_once: true
      check_mode: false
      vars: {__cistern_operation: redis_rotate_scope}
      tags: [always]

- name: Add the new Redis passwords
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.servers | default('~^(redis|redis_sentinel)$') }}"
  become: true
  gather_facts: false
  # A server without the new passwords would reject the updated clients.
  any_errors_fatal: true
  # Otherwise an unreachable server ends only this play, and the applications still get the new passwords.
  max_fail_percentage: 0
  tasks:
    - name: Accept the old and the new passwords
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: rotate
        rolespec_validate: false

- name: Write the new credentials to the applications' .env files
  ansible.builtin.import_playbook: app_env.yml
  vars:
    __cistern_operation: redis_rotate
    __cistern_hosts: "{{ hostvars.localhost.__cistern_target_hosts | default({}) }}"
  when: groups.app | default([]) != []

- name: Wait for the Redis clients to use the new password
  hosts: "{{ hostvars.localhost.__cistern_target_hosts.instances | default('redis') }}"
  become: true
  gather_facts: false
  # Revoke the old passwords on all servers or on none.
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Wait until no client uses the old passwords
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: rotated
        rolespec_validate: false

# A reload closes the clients' connections, so the old ones could no longer be recognized afterwards.
- name: Update the Redis proxies
  ansible.builtin.import_playbook: plays/update_proxies.yml
  vars:
    __redis_proxy_is_required: true
    __cistern_hosts: "{{ hostvars.localhost.__cistern_target_hosts | default({}) }}"
  tags: [redis_rotate]

- name: Revoke the old Redis passwords
  ansible.builtin.import_playbook: redis.yml
  vars:
    __cistern_operation: redis_rotate
    __cistern_hosts: "{{ hostvars.localhost.__cistern_target_hosts | default({}) }}"
