---
# Other roles must use include_role: reset_connection does not support the `when` that import_role passes on.

- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]
  vars: {ansible_pipelining: true}

- name: Apply the firewall rules
  # The play must not continue while a server is unprotected or blocks a new peer.
  any_errors_fatal: true
  tags: [firewall]
  vars: {ansible_pipelining: true}
  block:
    - name: Configure the hosts that need or have firewall rules
      ansible.builtin.include_tasks: configure.yml
      when: __firewall_state.is_needed
