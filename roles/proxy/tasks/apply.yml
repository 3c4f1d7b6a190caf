---
# Acts on the proxy of __proxy_service on this host, or on __proxy_host if the tasks are delegated.

- name: Install HAProxy and the proxy's credentials
  ansible.builtin.include_tasks: install.yml
  when: lookup('cistern.core.spec', 'proxy.is_enabled')

- name: Configure the proxy, or remove it
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'proxy.units') }}"
    fail_if_refused: true

- name: Check that each listener reaches a primary
  cistern.core.proxy_health:
    proxy: "{{ lookup('cistern.core.spec', 'proxy.health') }}"
  when: lookup('cistern.core.spec', 'proxy.is_enabled') and not ansible_check_mode
