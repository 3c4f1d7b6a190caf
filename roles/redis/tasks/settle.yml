---
# Included where something of a replicated deployment has changed, or something waits for a restart. Connections that stand say
# nothing of the next one: each that the deployment lives on is opened anew. An instance of its own has opened those it has.

- name: Settle | Make the cluster what the inventory declares
  cistern.core.redis_cluster:
    cluster: "{{ __redis_deployment }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    password: "{{ redis_password }}"
  register: __redis_clustered_now
  when: __redis_makes_cluster and not __redis_is_halted

- name: Settle | Wait until a replica has the data of its primary
  cistern.core.redis_config:
    phase: join
    instance: __redis_instance_args
  when: __redis_is_replicated and __redis_configured is changed

- name: Settle | Restart where a change needs it
  ansible.builtin.import_tasks: restart.yml

- name: Settle | Prove that every connection is accepted
  cistern.core.redis_config:
    phase: prove
    playing: "{{ __redis_proven_at }}"
    instance: __redis_instance_args
  register: __redis_proven
  when: __redis_is_linked and not ansible_check_mode
