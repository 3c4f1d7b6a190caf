---
# Lets an operation continue without the machines that are down. The health report at the end names them.

- name: Find the unreachable hosts
  ansible.builtin.ping:
  register: __redis_reached
  when: inventory_hostname in __redis_reach.hosts
  ignore_unreachable: true
  # Together with ignore_unreachable, this keyword would end the play without a message.
  any_errors_fatal: false
  tags: [always]

- name: Check that the hosts needed for the operation are reachable
  ansible.builtin.assert:
    that: __redis_reach.error == ''
    fail_msg: "{{ __redis_reach.error }}"
    quiet: true
  run_once: true
  tags: [always]

- name: Continue without the unreachable hosts
  ansible.builtin.meta: end_host
  when: __redis_reached is unreachable
  tags: [always]
