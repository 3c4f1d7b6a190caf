---
# Changes nothing. A host without an installed proxy does not differ.

- name: Compare the installed proxies with the inventory  # noqa: no-log-password - the option has no_log, and the items are hosts
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'proxy.installed_files') }}"
    compare_only: true
  delegate_to: "{{ __proxy_host }}"
  loop: "{{ __proxy_hosts }}"
  loop_control:
    loop_var: __proxy_host
  register: __proxy_compared
  check_mode: true
  ignore_unreachable: true
  # Without this, an unreachable host would end the play. A host whose comparison fails counts as different.
  ignore_errors: true
