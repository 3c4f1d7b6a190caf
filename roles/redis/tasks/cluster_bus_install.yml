---
- name: Install nftables without starting its service
  cistern.core.apt:
    name: "{{ __redis_bus_restricted.missing }}"
    update_cache: true
    # Reuse recent package lists if they contain the package.
    cache_valid_time: "{{ 3600 if __redis_bus_restricted.versions_unknown_reason == '' else 0 }}"
  register: __redis_bus_installed
  # The next task names the remedy.
  ignore_errors: true
  when: not ansible_check_mode or __redis_bus_restricted.versions_unknown_reason == ''

- name: Require nftables unless TLS protects the Cluster bus
  ansible.builtin.assert:
    that: __redis_bus_installed is not failed or lookup('cistern.core.spec', 'redis.bus').bus_table == ''
    fail_msg: >-
      [CLUSTER_BUS_UNPROTECTED] {{ inventory_hostname }} cannot install nftables, so any host that reaches the cluster bus could join and take over slots.
      Correct APT's error above, or set redis_tls: required.
    quiet: true

- name: Admit only the members to the Cluster bus after installing nftables
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'redis.bus') }}"
    requires_packages: "{{ not ansible_check_mode }}"
  register: __redis_bus_restricted
