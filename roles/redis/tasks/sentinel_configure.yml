---
# Included where something differs, also of what it watches. Each task is a phase that all Sentinels finish before the next begins: while their password
# changes, each of them accepts both, then each uses the new one, then each forgets the old one. The module reads everything
# again at the end of each.

- name: Sentinel | Give it a certificate
  ansible.builtin.include_tasks:
    file: certificates.yml
    apply:
      tags: [redis, redis_sentinel]
  vars:
    __redis_issued:
      why: "{{ __redis_sentinel_certificate_why }}"
      client: "{{ __redis_sentinel_client_why }}"
      of: "{{ __redis_sentinel_with_tls }}"
      authority: "{{ __redis_sentinel_authority }}"
      server: "{{ __redis_sentinel_certificate }}"
  when: __redis_sentinel_certificate_why ~ __redis_sentinel_client_why != '' or not __redis_sentinel_trusts

- name: Sentinel | Apply the settings of the running Sentinel
  cistern.core.redis_sentinel:
    phase: change
    sentinel: __redis_sentinel_args
  register: __redis_sentinel_changed
  when: __redis_sentinel_differs

- name: Sentinel | Use the new password towards the others
  cistern.core.redis_sentinel:
    phase: rotate
    sentinel: __redis_sentinel_args
  when: "'rotate' in __redis_sentinel_changed.phases | default([])"

# whatever redis_restart_policy says, to TLS or back they follow the instances
- name: Sentinel | Restart and reset one Sentinel at a time
  ansible.builtin.include_tasks:
    file: sentinel_phase.yml
    apply:
      tags: [redis, redis_sentinel]
  loop: "{{ ['move', 'restart', 'reset'] | product(ansible_play_hosts) | list }}"
  loop_control:
    loop_var: __redis_phase_and_host
  when: __redis_phase_and_host[0] in hostvars[__redis_phase_and_host[1]]['__redis_sentinel_changed'].phases | default([])

- name: Sentinel | Forget the old password, and remove what is not used any more
  cistern.core.redis_sentinel:
    phase: finish
    sentinel: __redis_sentinel_args
  when: "'finish' in __redis_sentinel_changed.phases | default([])"

- name: Sentinel | Prove that it reaches everybody and has its quorum
  cistern.core.redis_sentinel:
    phase: prove
    playing: "{{ __redis_sentinel_proven_at }}"
    sentinel: __redis_sentinel_args
  register: __redis_sentinel_proven
  when: not ansible_check_mode
