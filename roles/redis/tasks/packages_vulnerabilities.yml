---
# Runs before a server's first start with TLS, if the package version was unknown before the installation.

- name: Inspect the installed package
  ansible.builtin.import_tasks: machine.yml

- name: Refuse TLS if the package has a TLS vulnerability
  ansible.builtin.assert:
    that: __redis_vulnerability == ''
    fail_msg: >-
      [TLS_VULNERABLE_REDIS] redis_tls: {{ __redis_vulnerability }}; set redis_tls: off, or use a redis_package_source with a newer version.
      The package is installed, but the server was not started.
    quiet: true
  vars:
    __redis_vulnerability: "{{ lookup('cistern.core.spec', 'redis.tls_vulnerability') }}"
