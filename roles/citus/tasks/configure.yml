---
- name: Issue the node certificates
  ansible.builtin.import_tasks: certificates.yml

- name: Apply the configuration without a restart
  block:
    # citus_server inspects the node again after its changes, and fails if any drift remains.
    - name: Create the database cluster and apply its configuration
      cistern.core.citus_server:
        phase: change
        node: "{{ __citus_server }}"
        # {file in /etc/postgresql/<version>/<cluster>: template}. README.md lists the node's other files.
        templates:
          conf.d/50-cistern.conf: etc/postgresql/cluster/conf.d/50-cistern.conf.j2
          pg_hba.conf: etc/postgresql/cluster/pg_hba.conf.j2
          pg_ident.conf: etc/postgresql/cluster/pg_ident.conf.j2
          start.conf: etc/postgresql/cluster/start.conf.j2
      register: __citus_configured
      when: __citus_changes.needs_configuration
  # With any_errors_fatal, the other nodes run only this section after a failure.
  always:
    # A stopped node may have failed to start with the new settings, and this node would fail at its next reboot.
    - name: Restore the previous settings after another node failed
      cistern.core.citus_server:
        phase: revert
        node: "{{ __citus_server }}"
      when: __citus_changes.needs_revert

# In ansible-core 2.16, any_errors_fatal does not stop the nodes that enter an `always` section.
- name: Stop after a failed configuration
  ansible.builtin.fail:
    msg: "[CITUS_CONFIGURATION_STOPPED] The configuration of another node failed, so no node was restarted. Fix the error above and rerun."
  vars:
    __citus_results: "{{ ansible_play_hosts_all | map('extract', hostvars, '__citus_configured') | select('defined') | list }}"
  when: __citus_results | select('failed') | list != [] or __citus_results | select('unreachable') | list != []
  run_once: true

- name: Restart one node at a time, the coordinator last
  ansible.builtin.include_tasks:
    file: restart_node.yml
    apply:
      tags: [citus, citus_configure]
  loop: "{{ __citus_changes.restarts }}"
  loop_control:
    loop_var: __citus_batch
  when: __citus_changes.restarts | length > 0

- name: Find the current primaries again
  ansible.builtin.include_tasks:
    file: inspect_node.yml
    apply:
      tags: [citus, citus_configure]
  when:
    - __citus_check.ha
    - __citus_changes.may_have_new_primaries
