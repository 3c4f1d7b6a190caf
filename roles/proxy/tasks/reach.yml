---
# For an operation that stops servers before it updates the proxies.

- name: Contact the proxies
  ansible.builtin.import_tasks: compare.yml

- name: Require every proxy to be reachable before a server stops
  ansible.builtin.assert:
    that: __proxy_unreachable == []
    fail_msg: >-
      [PROXY_UNREACHABLE] The proxy on {{ __proxy_unreachable | join(', ') }} is unreachable. No server was changed.
      Rerun when the host is back, or exclude it with --limit '!{{ __proxy_unreachable | join(':!') }}'
    quiet: true
  vars:
    __proxy_unreachable: "{{ __proxy_compared.results | select('unreachable') | map(attribute='__proxy_host') }}"
