---
# Observe, install and configure a Redis instance and the Sentinel of its machine, then check the deployment's health.

- name: Validate the inventory, and observe the machines
  ansible.builtin.import_tasks: observe.yml
  vars:
    __redis_health: "{{ none if 'health' in ansible_skip_tags else health_strict | default(false) | bool }}"
  tags: [always]

# it costs no worker, where each task that is skipped costs one a host
- name: Leave where nothing differs
  ansible.builtin.meta: end_role
  when: inventory_hostname not in __redis_due.due.instances + __redis_due.due.sentinels + __redis_due.due.verify | list
  tags: [always]

- name: Lock the deployment
  ansible.builtin.import_tasks: lock.yml

- name: Converge the instance
  ansible.builtin.include_tasks: converge.yml
  when: inventory_hostname in __redis_due.due.instances
  tags: [always]

- name: Converge the Sentinel
  ansible.builtin.import_tasks: sentinel.yml

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
