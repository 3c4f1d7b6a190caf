---
# One exchange with one host of the deployment, which reaches all others. A wrong request ends before any host is touched.

- name: Failover | Validate the inventory
  cistern.core.redis_check:
  register: __redis_check
  run_once: true
  check_mode: false

- name: Failover | Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __redis_lock_targets: ["{{ redis_failover | default('') }}"]

- name: Failover | Make another instance primary
  cistern.core.redis_failover:
    deployments: "{{ __redis_check.deployments }}"
    deployment: "{{ redis_failover | default('') }}"
    to: "{{ redis_failover_to | default('') }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    password: "{{ __redis_failover_vars.redis_password }}"
    sentinel_password: "{{ __redis_failover_vars.redis_sentinel_password | default(__redis_failover_vars.redis_password) }}"
  vars:
    __redis_failover_deployment: "{{ __redis_check.deployments[redis_failover | default('')] | default({'nodes': []}) }}"
    __redis_failover_hosts: "{{ __redis_failover_deployment.nodes | map(attribute='host') }}"
    # the chosen one, or the first; a wrong request ends here, on the controller
    __redis_failover_host: >-
      {{ ([redis_failover_to | default('')] | intersect(__redis_failover_hosts) + __redis_failover_hosts
          + [inventory_hostname]) | first }}
    __redis_failover_vars: "{{ hostvars[__redis_failover_host] }}"
  run_once: true
  delegate_to: "{{ __redis_failover_host }}"

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: >-
      {{ redis_deployment == redis_failover
         and inventory_hostname == redis_failover_to | default(__redis_cluster_host, true) }}
