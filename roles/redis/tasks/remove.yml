---
# The verb of playbooks/redis_remove.yml: an instance, or a whole deployment, leaves; the Sentinels that stay forget it.

- name: Remove | Validate the inventory without what leaves
  cistern.core.redis_check:
    names: redis_remove
  register: __redis_check
  run_once: true
  check_mode: false
  tags: [always]

- name: Remove | Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __redis_lock_targets: "{{ __redis_check.leaving.instances | list + __redis_check.sentinels | intersect(ansible_play_hosts_all) }}"

- name: Remove | Check that the Sentinels to be stopped have no other monitors
  cistern.core.redis_remove:
    unit: "{{ __redis_sentinel_unit }}"
    conf: "{{ __redis_sentinel_conf.path }}"
    monitors: "{{ __redis_monitor_names }}"
    validate_only: true
  when: inventory_hostname in __redis_check.leaving.sentinels
  ignore_unreachable: true
  any_errors_fatal: true
  tags: [redis, redis_remove]

- name: Remove | Empty the nodes that leave a cluster
  cistern.core.redis_cluster:
    cluster: "{{ __redis_deployment }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    password: "{{ redis_password }}"
  when: __redis_cluster_is_left
  # what is not empty must not stop
  any_errors_fatal: true
  tags: [redis, redis_remove]

- name: Remove | Stop the instance; one that cannot be reached any more is gone already
  cistern.core.redis_remove:
    unit: "{{ __redis_unit }}"
    conf: "{{ __redis_conf.path }}"
    files: "{{ __redis_instance_files | selectattr('template', 'defined') | map(attribute='path') }}"
    data: "{{ redis_remove_data | default(false) }}"
    host: "{{ inventory_hostname }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    data_dir: "{{ redis_data_dir }}"
    deployment: >-
      {{ dict(__redis_check.deployments[redis_deployment], me=__redis_check.leaving.instances[inventory_hostname].endpoint)
         if redis_deployment in __redis_check.deployments and __redis_is_linked else {} }}
    password: "{{ redis_password }}"
    sentinel_password: "{{ __redis_sentinel_password if __redis_is_replicated else '' }}"
  when: inventory_hostname in __redis_check.leaving.instances
  ignore_unreachable: true
  tags: [redis, redis_remove]

# where one refuses to stop, as a primary does, the others go on to know it, and its backups are taken
- name: Remove | Let the others go on without it
  when: ansible_play_hosts_all | difference(ansible_play_hosts) | intersect(__redis_check.leaving.instances | list) == []
  tags: [redis, redis_remove]
  block:
    - name: Remove | Take the programs of its backups away; the backups stay
      cistern.core.systemd_units:
        service: __redis_backup_units_args
      vars:
        __redis_is_backed_up: false
      when: inventory_hostname in __redis_check.leaving.instances and redis_backup | default({}, true) != {}
      ignore_unreachable: true

    - name: Remove | Let the nodes that stay forget them
      cistern.core.redis_cluster:
        cluster: "{{ __redis_deployment }}"
        confirm: "{{ cistern_confirm | default([]) }}"
        password: "{{ redis_password }}"
      when: __redis_cluster_is_left and not ansible_check_mode

    - name: Remove | Update the start guard's member list
      cistern.core.managed_files:
        files: ["{{ __redis_start_guard_members }}"]
      when:
        - __redis_has_instance and __redis_is_linked
        - redis_deployment in __redis_check.leaving.instances.values() | map(attribute='deployment')
      ignore_unreachable: true

    - name: Remove | Stop a Sentinel that nobody needs any more
      cistern.core.redis_remove:
        unit: "{{ __redis_sentinel_unit }}"
        conf: "{{ __redis_sentinel_conf.path }}"
        monitors: "{{ __redis_monitor_names }}"
        files: "{{ __redis_sentinel_files | selectattr('template', 'defined') | map(attribute='path') }}"
      when: inventory_hostname in __redis_check.leaving.sentinels
      ignore_unreachable: true

    - name: Remove | Configure the Sentinels that stay
      cistern.core.redis_sentinel:
        phase: change
        sentinel: __redis_sentinel_args
      when: inventory_hostname in __redis_check.sentinels

    - name: Remove | Make the Sentinels forget what left, one after the other
      ansible.builtin.include_tasks: sentinel_phase.yml
      loop: "{{ ['forget'] | product(__redis_check.sentinels) | list }}"
      loop_control:
        loop_var: __redis_phase_and_host
      when: inventory_hostname in __redis_check.sentinels

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: >-
      {{ __redis_has_instance and inventory_hostname == __redis_cluster_host
         and redis_deployment in __redis_check.leaving.instances | map('extract', hostvars, 'redis_deployment') }}
