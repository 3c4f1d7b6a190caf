---
# Included on hosts whose Sentinel differs, or watches an instance that does.

- name: Lock the deployment
  ansible.builtin.import_tasks: lock.yml

- name: Observe the machine again where the run has changed a monitored instance
  ansible.builtin.import_tasks: sentinel_machine.yml
  when: __redis_sentinel_sees_a_change
  tags: [always]

- name: Install the packages
  ansible.builtin.import_tasks: sentinel_install.yml
  tags: [redis, redis_install, redis_sentinel]

- name: Configure the Sentinel and prove that it runs so
  ansible.builtin.include_tasks:
    file: sentinel_configure.yml
    apply:
      tags: [redis, redis_sentinel]
  when: __redis_sentinel_differs or __redis_sentinel_sees_a_change
  tags: [redis, redis_sentinel]
