---
# Stops the role's services and removes their files. Packages and collected metrics remain.

- name: Remove monitoring
  vars: {ansible_pipelining: true}
  block:
    - name: Validate the monitoring variables
      cistern.core.monitoring_check:
        removing: true
      vars: {__cistern_operation: monitoring_remove}
      register: __monitoring_check
      run_once: true
      check_mode: false
      tags: [always]

    - name: Validate the removal target
      ansible.builtin.assert:
        that: cistern_target | default('') in ['all'] + ansible_play_hosts_all | intersect(__monitoring_check.machines | list)
        fail_msg: >-
          [MONITORING_REMOVE_TARGET_INVALID] cistern_target is {{ cistern_target | default('not set') }}.
          Pass -e cistern_target=<monitored host>, or all. No host was touched.
        quiet: true
      run_once: true
      tags: [always]

    - name: Stop the services and remove their files
      cistern.core.systemd_units:
        service: "{{ __monitoring_removal }}"
      loop: "{{ lookup('cistern.core.spec', 'monitoring.removals') }}"
      loop_control:
        loop_var: __monitoring_removal
        label: "{{ __monitoring_removal.removals[0].units | join(', ') }}"
      tags: [monitoring]

    # A separate task, so that the rules remain if a service could not be stopped.
    - name: Remove the firewall from a machine without Redis, Citus and etcd
      cistern.core.systemd_units:
        service: "{{ __monitoring_removal }}"
      loop: "{{ lookup('cistern.core.spec', 'monitoring.firewall_removal') }}"
      loop_control:
        loop_var: __monitoring_removal
        label: "{{ __monitoring_removal.removals[0].units | join(', ') }}"
      tags: [monitoring]
