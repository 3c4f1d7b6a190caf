---
- name: Check whether Cistern's firewall or Prometheus exporters are already installed
  cistern.core.observe:
  register: __firewall_observed
  check_mode: false
  when: __firewall_state.needs_inspection

- name: Fail if the firewall or exporters are installed but cistern_firewall or cistern_monitoring is unset
  ansible.builtin.fail:
    msg: "{{ __firewall_refusal }}"
  when: __firewall_refusal != ''

- name: Register this host, so that only one inventory host per machine configures the firewall
  ansible.builtin.set_fact:
    __firewall_ticket: "{{ __firewall_election }}"

# The machine reverts new rules after a minute unless they are confirmed over a new connection.
- name: Load the nftables rules
  cistern.core.systemd_units:
    service: "{{ __firewall_units }}"
  register: __firewall_applied
  when:
    - __firewall_state.is_needed
    - __firewall_election.is_winner

- name: Install nftables if it is missing, and confirm the new rules
  ansible.builtin.include_tasks: confirm.yml
  when:
    - __firewall_applied is not skipped
    - (__firewall_state.has_rules and __firewall_applied.steps != []) or __firewall_applied.missing != []
