---
# No task changes a host.

- name: Select the hosts that have a server or a proxy
  ansible.builtin.set_fact:
    __verify_hosts: "{{ lookup('cistern.core.spec', 'verify.hosts') }}"
    __verify_has: "{{ lookup('cistern.core.spec', 'preflight.groups') }}"
  run_once: true
  vars: {ansible_pipelining: true}

- name: Validate the inventory
  run_once: true
  check_mode: false
  vars: {ansible_pipelining: true}
  block:
    - name: Validate the Redis variables
      cistern.core.redis_check:
      register: __redis_check  # noqa: var-naming[no-role-prefix] - the Redis model reads it
      when: __verify_has.redis

    - name: Validate the cache variables
      cistern.core.cache_check:
      register: __cache_check  # noqa: var-naming[no-role-prefix] - the cache model reads it
      when: __verify_has.redis

    - name: Validate the Citus variables
      cistern.core.citus_check:
      register: __citus_check  # noqa: var-naming[no-role-prefix] - the Citus model reads it
      when: __verify_has.citus

    - name: Validate the monitoring variables
      cistern.core.monitoring_check:
      register: __monitoring_check  # noqa: var-naming[no-role-prefix] - the monitoring model reads it
      when: __verify_has.monitoring

    - name: Validate the firewall variables
      cistern.core.firewall_check:
      register: __firewall_check  # noqa: var-naming[no-role-prefix] - the firewall model reads it

- name: Check the host
  when: inventory_hostname in __verify_hosts
  vars: {ansible_pipelining: true}
  block:
    - name: Inspect the host
      cistern.core.observe:
        requests: "{{ lookup('cistern.core.spec', 'site.observations') }}"
        read_only: true
      register: __observed  # noqa: var-naming[no-role-prefix] - as in site.yml
      check_mode: false

    - name: Compare the Redis proxy with the inventory
      cistern.core.systemd_units:
        service: "{{ lookup('cistern.core.spec', 'proxy.units') }}"
        templates_from: proxy
      vars: {__proxy_service: redis}
      register: __verify_redis_proxy
      when: "'redis' in query('cistern.core.spec', 'verify.proxies')[0]"
      check_mode: true
      changed_when: false

    - name: Compare the Citus proxy with the inventory
      cistern.core.systemd_units:
        service: "{{ lookup('cistern.core.spec', 'proxy.units') }}"
        templates_from: proxy
      vars: {__proxy_service: citus}
      register: __verify_citus_proxy
      when: "'citus' in query('cistern.core.spec', 'verify.proxies')[0]"
      check_mode: true
      changed_when: false

    - name: Run the testinfra checks
      cistern.core.verify:
        junit_dir: "{{ verify_junit_dir }}"
        pytest_args: "{{ verify_pytest_args }}"
      check_mode: false
