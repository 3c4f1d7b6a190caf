---
# The operator's own play may not include the application hosts, so one of its hosts updates their proxies by delegation.

- name: Find the outdated proxies
  ansible.builtin.import_tasks: compare.yml

- name: Update the outdated proxies
  ansible.builtin.include_tasks:
    file: apply.yml
    apply:
      delegate_to: "{{ __proxy_host }}"
  loop: "{{ __proxy_compared.results | reject('unreachable') | selectattr('differs') | map(attribute='__proxy_host') }}"
  loop_control:
    loop_var: __proxy_host

- name: Require every proxy to be reachable
  ansible.builtin.assert:
    that: __proxy_unreachable == []
    fail_msg: >-
      [PROXY_UNREACHABLE] The proxy on {{ __proxy_unreachable | join(', ') }} is unreachable, and may not have followed this run.
      Rerun when the host is back, or exclude it with --limit '!{{ __proxy_unreachable | join(':!') }}'
    quiet: true
  vars:
    __proxy_unreachable: "{{ __proxy_compared.results | select('unreachable') | map(attribute='__proxy_host') }}"
