---
# Lets a playbook that runs alone use the ports that the Redis servers have now. A change of TLS takes several runs.

- name: Find out how far a change of TLS has come
  # An operation with a target has already read its servers.
  hosts: "{{ 'redis' if 'redis' in groups and __cistern_hosts is not defined else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Read the servers' current TLS settings  # noqa: ignore-errors - the other servers' settings are enough
      cistern.core.redis_tls_state:
      register: __redis_tls_state
      ignore_unreachable: true
      ignore_errors: true
      check_mode: false
      tags: [always]
