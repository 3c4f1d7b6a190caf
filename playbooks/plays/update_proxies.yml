---
# Part of the playbooks that change the members, ports or passwords of a deployment. Contacts only the hosts that have a proxy.
# An operation passes the hosts of its target in __cistern_hosts.

- name: Update the Redis proxies
  hosts: "{{ __cistern_hosts.proxies | default('app' if 'app' in groups and 'redis' in groups else 'all:!all') }}"
  become: true
  gather_facts: false
  # A password rotation must not revoke a password that a proxy still uses.
  max_fail_percentage: "{{ 0 if __redis_proxy_is_required | default(false) else 100 }}"
  tags: [redis, redis_proxy]
  vars: {__cistern_operation: redis_proxy, __proxy_service: redis}
  tasks:
    - name: Skip hosts without a proxy
      ansible.builtin.meta: end_host
      when: not lookup('cistern.core.spec', 'proxy.is_declared')

    - name: Apply the Redis proxy role
      ansible.builtin.import_role: {name: cistern.core.redis_proxy, rolespec_validate: false}
