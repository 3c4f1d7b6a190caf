---
- name: Install nftables without starting its service
  cistern.core.apt:
    name: "{{ __firewall_applied.missing }}"
    update_cache: true
    # Reuse recent package lists if they contain the package.
    cache_valid_time: "{{ 3600 if __firewall_applied.versions_unknown_reason == '' else 0 }}"
  when: __firewall_applied.missing != [] and (not ansible_check_mode or __firewall_applied.versions_unknown_reason == '')

- name: Load the rules after installing nftables
  cistern.core.systemd_units:
    service: "{{ __firewall_units }}"
    requires_packages: false
  when: __firewall_applied.missing != []

- name: Reconnect to test SSH access with the new rules
  ansible.builtin.meta: reset_connection

- name: Confirm the rules to cancel the automatic rollback
  ansible.builtin.command: python3 {{ __firewall_state.program }} confirm
  changed_when: false
