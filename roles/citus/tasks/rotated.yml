---
# The second part of playbooks/citus_rotate.yml: the old password is taken away when the time is over or, where every application was restarted
# and no time is written, when nobody has come with it for a while.

- name: Rotate | Keep the old password while an application may have it
  ansible.builtin.assert:
    that: __citus_rotation_applications.missing == []
    fail_msg: >-
      [CITUS_ROTATION_APP_NOT_UPDATED]
      {{ __citus_rotation_applications.missing | join(', ') }}: may have the old password, so the nodes go on accepting it.
      Run the same command again when all of them can be reached, or take out of the group app what is gone.
    quiet: true
  run_once: true
  tags: [always]

- name: Rotate | Report for how long the old password is accepted
  ansible.builtin.debug:
    msg: >-
      [CITUS_ROTATION_GRACE_PERIOD] The old password is accepted for {{ __citus_rotation_seconds }} s more,
      {{ 'as citus_rotate_seconds says' if __citus_rotation_is_timed else 'since not every application was restarted by app_env_restart' }}.
  run_once: true
  when: not __citus_rotation_restarted
  tags: [citus, citus_rotate]

- name: Rotate | Wait for clients that have the old password
  cistern.core.citus_password:
    phase: wait
    database: postgres
    port: "{{ citus_port }}"
    roles: "{{ __citus_roles }}"
    role: "{{ __citus_application.next }}"
    password: "{{ citus_password }}"
    nodes: "{{ __citus_common_names }}"
    seconds: "{{ __citus_rotation_seconds }}"
    restarted: "{{ __citus_rotation_restarted }}"
  register: __citus_rotation
  when: __citus_state == 'present'
  tags: [citus, citus_rotate]

- name: Rotate | Report who is still connected
  ansible.builtin.debug:
    msg: >-
      [CITUS_ROTATION_OLD_CONNECTIONS]
      {{ inventory_hostname }}: {{ __citus_rotation.left | length }} connections were made with the old password, and go on until they end;
      their clients are refused then, unless they have the new one: {{ __citus_rotation.left[:5] | join(', ') }}
  when: __citus_rotation.left | default([]) != []
  tags: [citus, citus_rotate]
