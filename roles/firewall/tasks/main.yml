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
    - name: Configure the hosts that need or have firewall rules
      ansible.builtin.include_tasks: configure.yml
      when: __firewall_state.is_needed
