---
# The second part of cistern.core.redis_rotate: waits until the old connections have closed, or for redis_rotate_grace_seconds.

- name: Fail if an application may still have an old password
  ansible.builtin.assert:
    that: __redis_rotation.unreached_applications == []
    fail_msg: >-
      [REDIS_ROTATION_APP_UNREACHED] {{ __redis_rotation.unreached_applications | join(', ') }}: may have an old password,
      so the servers still accept the old passwords.
      Rerun when these hosts are reachable, or remove them from the group app.
    quiet: true
  run_once: true
  when: __redis_rotation_has_clients
  tags: [always]

- name: Report the grace period for the old passwords
  ansible.builtin.debug:
    msg: "[REDIS_ROTATION_GRACE_PERIOD] The old passwords are accepted for another {{ redis_rotate_grace_seconds }} s."
  run_once: true
  when: [__redis_rotation_has_clients, __redis_rotation.is_timed]
  tags: [redis, redis_rotate]

- name: Wait for clients that have an old password
  cistern.core.redis_password:
    phase: wait
    conf: "{{ __redis_server.conf }}"
    addresses: "{{ __redis_server.addresses }}"
    port: "{{ __redis_server.port }}"
    password: "{{ __redis_password }}"
    default_user: "{{ redis_default_user | bool }}"
    users: "{{ __redis_instance.users }}"
    sentinel_password: "{{ __redis_server.sentinel_passwords | last | default('') }}"
    rotates_sentinels: "{{ __redis_rotation.rotates_sentinels }}"
    grace_seconds: "{{ redis_rotate_grace_seconds | int if __redis_rotation.is_timed else omit }}"
    restarted: "{{ __redis_rotation.has_restarted_applications }}"
    deployment: "{{ __redis_instance.deployment_name }}"
    confirm: "{{ __redis_instance.confirm }}"
  register: __redis_waited
  when:
    - __redis_rotation_has_clients
    - inventory_hostname in __redis_check.scope.instances
  tags: [redis, redis_rotate]

- name: Name the connections that may have an old password
  ansible.builtin.debug:
    msg: >-
      [REDIS_ROTATION_OLD_CONNECTIONS] Redis does not report which password a connection has used. These clients stay connected,
      and need the new password to reconnect unless they were restarted with it: {{ __redis_waited.old_connections }}
  when: __redis_waited.old_connections | default('') != ''
  tags: [redis, redis_rotate]

- name: Name the applications that were not restarted
  ansible.builtin.debug:
    msg: >-
      [ROTATION_APP_NOT_RESTARTED] The old password is about to be revoked, and this run has not restarted every application.
      Unless you have done so, restart each client that has not read the new password. To automate that, set app_env_restart.
  run_once: true
  when: [__redis_rotation_has_clients, not __redis_rotation.has_restarted_applications]
  tags: [redis, redis_rotate]
