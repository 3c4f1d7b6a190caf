---
# One exchange with the coordinator, which reaches all others. It tells how far the moves of shards are while they last.

- name: Topology | Add, empty and remove nodes
  cistern.core.citus_node:
    cluster: "{{ __citus_cluster_args }}"
    free_bytes: "{{ __citus_free_bytes }}"
    prove: "{{ __citus_changed }}"
  register: __citus_joined
  when: __citus_is_coordinator and __citus_state == 'present'

- name: Topology | Refuse to stop a node in a run without the coordinator, which empties it
  ansible.builtin.assert:
    that: __citus_coordinator.host in ansible_play_hosts
    fail_msg: >-
      [CITUS_COORDINATOR_NOT_IN_PLAY]
      {{ inventory_hostname }} is to leave, and this run does not reach the coordinator {{ __citus_coordinator.host }}, which
      moves its shards away first. Nothing was stopped: run without --limit, or add {{ __citus_coordinator.host }} to it.
    quiet: true
  when: __citus_state == 'absent' and __citus_start_file.path in __citus_reported.facts.files

- name: Topology | Stop the server of a node that left
  ansible.builtin.include_tasks:
    file: stop.yml
    apply:
      tags: [citus, citus_topology]
  when: __citus_state == 'absent' and __citus_start_file.path in __citus_reported.facts.files
