---
- name: Install nftables without starting its service
  cistern.core.apt:
    name: "{{ __redis_bus_restricted.missing }}"
    update_cache: true
    # Reuse recent package lists if they contain the package.
    cache_valid_time: "{{ 3600 if __redis_bus_restricted.versions_unknown_reason == '' else 0 }}"
  # The cluster works without it, and the health report warns that the bus is open.
  failed_when: false
  when: not ansible_check_mode or __redis_bus_restricted.versions_unknown_reason == ''

- name: Admit only the members to the Cluster bus after installing nftables
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'redis.bus') }}"
    requires_packages: "{{ not ansible_check_mode }}"
  register: __redis_bus_restricted
