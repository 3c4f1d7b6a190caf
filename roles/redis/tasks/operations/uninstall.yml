---
# Runs after the servers of a whole deployment have stopped, on the hosts of their machines and on the Prometheus hosts.

- name: Remove the cache jobs, certificates and unused exporters
  cistern.core.systemd_units:
    service: "{{ __redis_component.service }}"
  loop: "{{ __redis_uninstall.components }}"
  loop_control:
    loop_var: __redis_component
    label: "{{ __redis_component.name }}"

# The exporters must stop before their ports lose the firewall rules.
- name: Update the firewall and monitoring
  vars:
    __cistern_operation: redis_remove
    __cistern_leaving: "{{ __redis_leaving_groups }}"
  block:
    - name: Apply the firewall role without the removed servers
      ansible.builtin.include_role: {name: firewall, rolespec_validate: false, apply: {tags: [redis, redis_remove]}}
      when: __redis_uninstall.updates_firewall

    - name: Apply the monitoring role without the removed servers
      ansible.builtin.include_role: {name: monitoring, rolespec_validate: false, apply: {tags: [redis, redis_remove]}}
      # As in site.yml, the firewall has already been applied.
      vars: {__cistern_in_site: true}  # noqa: var-naming[no-role-prefix] - shared by roles
      when: __redis_uninstall.updates_monitoring
