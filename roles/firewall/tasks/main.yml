---
# Other roles must use include_role: reset_connection does not support the `when` that import_role passes on.

- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Apply the firewall rules
  # The play must not continue while a server is unprotected or blocks a new peer.
  any_errors_fatal: true
  tags: [firewall]
  block:
    - name: Skip hosts that neither need nor have firewall rules
      ansible.builtin.meta: end_role
      when: not __firewall_state.is_needed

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

    - name: Skip all but one inventory host per machine
      ansible.builtin.meta: end_role
      when: not __firewall_state.is_needed or not __firewall_election.is_winner

    # The machine reverts new rules after a minute unless they are confirmed over a new connection.
    - name: Load the nftables rules
      cistern.core.systemd_units:
        service: "{{ __firewall_units }}"
      register: __firewall_applied

    - name: Skip machines that have no new firewall rules to confirm
      ansible.builtin.meta: end_role
      when: __firewall_applied.missing == [] and (__firewall_applied.steps == [] or not __firewall_state.has_rules)

    - name: Install nftables without starting its service
      ansible.builtin.apt:
        name: nftables
        update_cache: true
        # Reuse recent package lists if they contain the package.
        cache_valid_time: "{{ 3600 if __firewall_applied.versions_unknown_reason == '' else 0 }}"
        lock_timeout: 600
        install_recommends: false
      # nftables.service would flush the existing rules.
      environment: {SYSTEMD_OFFLINE: "1"}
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
