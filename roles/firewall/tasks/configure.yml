---
- name: Inspect the installed firewall and exporters, and check the new rules
  cistern.core.observe:
    requests: ["{{ lookup('cistern.core.spec', 'firewall.inspection') }}"]
  register: __firewall_observed
  check_mode: false
  when: __firewall_state.needs_inspection

- name: Fail if the new rules would block a client, or if installed services are no longer declared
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
    - __firewall_state.is_needed and __firewall_state.may_differ
    - __firewall_election.is_winner

- name: Install nftables if it is missing, and confirm the new rules
  ansible.builtin.include_tasks: confirm.yml
  when:
    - __firewall_applied is not skipped
    - (__firewall_state.has_rules and __firewall_applied.steps != []) or __firewall_applied.missing != []
