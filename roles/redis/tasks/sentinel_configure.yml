---
# All Sentinels finish a phase before the next begins. When their password changes, each accepts both passwords, then uses the
# new one, then removes the old one.

- name: Issue the certificates of the Sentinel
  ansible.builtin.include_tasks: {file: certificates.yml, apply: {tags: [redis, redis_sentinel]}}
  vars: {__redis_tls: "{{ __redis_sentinel_certificates }}"}
  when: __redis_sentinel_certificates.is_needed

- name: Render sentinel.conf.j2 and apply it to the Sentinel
  cistern.core.redis_sentinel:
    phase: change
    sentinel: "{{ __redis_sentinel }}"
  register: __redis_sentinel_changed
  when: __redis_sentinel_rollout.differs

- name: Make the Sentinels authenticate to each other with the new password
  cistern.core.redis_sentinel:
    phase: rotate
    sentinel: "{{ __redis_sentinel }}"
  when: "'rotate' in __redis_sentinel_changed.phases | default([])"

# "move" follows the instances to or from TLS, regardless of redis_restart_policy.
- name: Apply TLS changes, restarts and SENTINEL RESET to one Sentinel at a time
  ansible.builtin.include_tasks: {file: sentinel_phase.yml, apply: {tags: [redis, redis_sentinel]}}
  loop: "{{ __redis_sentinel_rollout.serial_phases }}"
  loop_control:
    loop_var: __redis_phase_and_host

- name: Revoke the Sentinel's old password and remove its obsolete files
  cistern.core.redis_sentinel:
    phase: finish
    sentinel: "{{ __redis_sentinel }}"
  when: "'finish' in __redis_sentinel_changed.phases | default([])"

- name: Verify the Sentinel's connections and quorum
  cistern.core.redis_sentinel:
    phase: verify
    hosts_in_play: "{{ __redis_sentinel_rollout.verified_hosts }}"
    sentinel: "{{ __redis_sentinel }}"
  register: __redis_sentinel_verified
  when: not ansible_check_mode
