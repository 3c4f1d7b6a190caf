---
- name: Configure | Restart the node, or none after one has failed
  cistern.core.citus_server:
    phase: restart
    node: __citus_server_args
  when: inventory_hostname == __citus_batch and not __citus_has_failed_before
  register: __citus_restarted
  ignore_errors: true

# They would otherwise fail to start at their next reboot.
- name: Configure | Restore the previous settings on nodes that have not restarted
  cistern.core.citus_server:
    phase: revert
    node: __citus_server_args
  when: hostvars[__citus_batch].__citus_restarted | default({}) is failed and inventory_hostname != __citus_batch

- name: Configure | Stop after a failed restart
  ansible.builtin.fail:
    msg: "{{ hostvars[__citus_batch].__citus_restarted.msg }} [{{ __citus_batch }}]"
  run_once: true
  when: hostvars[__citus_batch].__citus_restarted | default({}) is failed
