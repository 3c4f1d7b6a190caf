---
# Included where a server starts for the first time, with TLS, and nobody could know before which package would come.

- name: Install | Observe the package that came
  ansible.builtin.import_tasks: machine.yml

- name: Install | Refuse TLS where that package would open the server to everybody
  ansible.builtin.assert:
    that: __redis_opened_by_tls == ''
    fail_msg: >-
      [TLS_VULNERABLE_REDIS] redis_tls: {{ __redis_opened_by_tls }}; write redis_tls: off, or a redis_package_source that has a newer one. The package is
      installed, and its server was not started.
    quiet: true
