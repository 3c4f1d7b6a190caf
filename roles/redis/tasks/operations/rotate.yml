---
# The first part of cistern.core.redis_rotate: each server accepts both passwords and uses the new one.

- name: Validate the variables
  ansible.builtin.import_tasks: preflight.yml
  vars: {__cistern_operation: redis_rotate}
  tags: [always]

- name: Require all hosts of the target to be reachable
  ansible.builtin.import_tasks: reach.yml
  vars: {__redis_requires_all_hosts: true}

- name: Inspect the hosts and compare them with the variables
  ansible.builtin.import_tasks: ../inspect.yml
  vars: {__cistern_operation: redis_rotate}
  tags: [always]

# cistern.core.redis would issue the certificate, but would also remove the old passwords.
- name: Fail if a Sentinel needs a new TLS certificate before the password rotation
  ansible.builtin.assert:
    that: __redis_sentinel_certificates.reason == ''
    fail_msg: >-
      [REDIS_ROTATION_CERTIFICATE_PENDING]
      The Sentinel of {{ inventory_hostname }} needs a certificate, because
      {{ __redis_sentinel_certificates.reason }}. Restore the previous passwords, run
      cistern.core.redis, and then change them. Nothing was changed.
    quiet: true
  when: inventory_hostname in __redis_check.scope.sentinels
  tags: [redis, redis_rotate]

- name: Prevent concurrent Cistern runs
  ansible.builtin.import_tasks: ../lock.yml
  vars:
    __redis_lock_targets: "{{ __redis_check.scope.deployments + __redis_plan.selected.hosts }}"

- name: Add the new passwords to the instances
  cistern.core.redis_password:
    conf: "{{ __redis_server.conf }}"
    addresses: "{{ __redis_server.addresses }}"
    port: "{{ __redis_server.port }}"
    password: "{{ __redis_password }}"
    link_password: "{{ __redis_server.replication_password }}"
    default_user: "{{ redis_default_user | bool }}"
    users: "{{ __redis_instance.users }}"
    sentinel_password: "{{ __redis_server.sentinel_passwords | last | default('') }}"
  register: __redis_rotated
  when: inventory_hostname in __redis_check.scope.instances
  tags: [redis, redis_rotate]

# All instances accept the new password by now, so no replica is rejected.
- name: Use the new password for replication
  cistern.core.redis_password:
    phase: use
    conf: "{{ __redis_server.conf }}"
    addresses: "{{ __redis_server.addresses }}"
    port: "{{ __redis_server.port }}"
    password: "{{ __redis_password }}"
    link_password: "{{ __redis_server.replication_password }}"
    default_user: "{{ redis_default_user | bool }}"
  when: "'use' in __redis_rotated.phases | default([])"
  tags: [redis, redis_rotate]

- name: Add the new passwords to the Sentinels
  cistern.core.redis_sentinel:
    phase: change
    sentinel: "{{ __redis_sentinel }}"
  register: __redis_sentinel_rotated
  when:
    - inventory_hostname in __redis_check.scope.sentinels
    - __redis_sentinel_rollout.differs
  tags: [redis, redis_rotate]

- name: Fail if there is no new password to rotate to
  ansible.builtin.assert:
    that: __redis_rotation.has_changes
    fail_msg: >-
      {{ '[REDIS_ROTATION_SERVERS_SKIPPED] --tags: skips the servers, which must accept a new password before the applications get it. Remove --tags.'
         if __redis_rotated is undefined else
         '[REDIS_ROTATION_PASSWORD_UNCHANGED] cistern_target: ' ~ cistern_target
         ~ ' already accepts only the passwords in the inventory. Set a new password in the vault first.' }}
      No password was changed.
    quiet: true
  run_once: true
  tags: [always]

- name: Make the Sentinels authenticate to each other with the new password
  cistern.core.redis_sentinel:
    phase: rotate
    sentinel: "{{ __redis_sentinel }}"
  when: "'rotate' in __redis_sentinel_rotated.phases | default([])"
  tags: [redis, redis_rotate]

# Before 6.2, a Sentinel has one password and reads it at startup. Clients with the new password use the restarted Sentinel.
# Clients with the old one use the others, which still have a quorum.
- name: Restart one Sentinel so that it accepts the new password (Redis 6.0 only)
  cistern.core.redis_sentinel:
    phase: restart
    sentinel: "{{ __redis_sentinel }}"
  when:
    - __redis_sentinel_rotated.has_old_password | default(false) and __redis_sentinel_rotated.version is version('6.2', '<')
    - __redis_sentinel_rollout.is_first
  tags: [redis, redis_rotate]

- name: Record whether the rotation affects clients
  ansible.builtin.set_fact:
    __redis_rotation_has_clients: "{{ __redis_rotation.affects_clients }}"
  tags: [always]
