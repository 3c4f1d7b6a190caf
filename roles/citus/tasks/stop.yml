---
# Stops a node that has left the cluster, and keeps its data.

- name: Refuse to stop a node that the coordinator has not drained
  ansible.builtin.assert:
    that: __citus_check.coordinator.host in ansible_play_hosts
    fail_msg: >-
      [CITUS_COORDINATOR_NOT_IN_PLAY]
      {{ inventory_hostname }} is to leave, and this run does not reach the coordinator {{ __citus_check.coordinator.host }}, which
      moves its shards away first. Nothing was stopped: run without --limit, or add {{ __citus_check.coordinator.host }} to it.
    quiet: true

- name: Disable the server's start at boot
  cistern.core.managed_files:
    files: ["{{ __citus_changes.start_file }}"]

- name: Stop the server
  ansible.builtin.systemd_service:
    name: "{{ __citus_node.unit }}"
    state: stopped
    daemon_reload: true
