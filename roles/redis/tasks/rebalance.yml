---
# The verb of playbooks/redis_rebalance.yml: one host of the cluster reaches all of them, and says every ten seconds how far it is.

- name: Rebalance | Validate the inventory
  cistern.core.redis_check:
    names: redis_rebalance
  register: __redis_check
  run_once: true
  check_mode: false
  tags: [always]

- name: Rebalance | Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __redis_lock_targets: ["{{ redis_rebalance }}"]
  when: not redis_rebalance_stop | default(false) | bool

- name: Rebalance | Even out what the primaries hold
  cistern.core.redis_cluster:
    cluster: "{{ __redis_deployment }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    password: "{{ redis_password }}"
    balance: "{{ redis_rebalance_by | default('slots') }}"
    stop: "{{ redis_rebalance_stop | default(false) }}"
  when: redis_deployment == redis_rebalance and __redis_makes_cluster
  tags: [redis, redis_rebalance]

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: >-
      {{ redis_deployment == redis_rebalance and __redis_makes_cluster and not redis_rebalance_stop | default(false) | bool }}
