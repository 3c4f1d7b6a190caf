---
# Rolling: in each batch one instance of a deployment, replicas first, its primary last. The module waits before and after
# until the deployment is in line, and hands the part of a primary over before it restarts it.

- name: Restart | Restart one instance of each deployment at a time
  ansible.builtin.include_tasks:
    file: restart_batch.yml
    apply:
      tags: [redis, redis_configure]
  loop: "{{ __redis_batches.values() | unique | sort }}"
  loop_control:
    loop_var: __redis_batch
  when: __redis_batches | length > 0

- name: Restart | Hand a shard over where one machine has got half of the primaries of a cluster
  cistern.core.redis_cluster:
    cluster: "{{ __redis_deployment }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    password: "{{ redis_password }}"
  when: __redis_cluster_restarts and not ansible_check_mode and not __redis_is_halted
