---
# An unreachable host does not stop the run, so that --limit can exclude a dead machine.

- name: Find the outdated proxies
  ansible.builtin.import_tasks: compare.yml

- name: Require the run to include the proxies that must follow it
  ansible.builtin.assert:
    that: __proxy_outdated == []
    fail_msg: >-
      [PROXY_EXCLUDED] The proxy on {{ __proxy_outdated | join(', ') }} must follow this change, but --limit excludes it. No server was changed.
      Rerun with --limit {{ ([ansible_limit] + __proxy_outdated) | join(',') | quote }}, or without --limit.
    quiet: true
  vars:
    __proxy_outdated: "{{ __proxy_compared.results | reject('unreachable') | selectattr('differs') | map(attribute='__proxy_host') }}"
