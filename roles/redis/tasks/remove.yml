---
# The verb of playbooks/redis_remove.yml: an instance, or a whole deployment, leaves; the Sentinels that stay forget it.

- name: Validate the inventory without what leaves
  ansible.builtin.import_tasks: validate.yml
  vars: {__redis_validate_target: redis_remove}
  tags: [always]

- name: Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __redis_lock_targets: "{{ __redis_check.leaving.instances | list + __redis_check.sentinels | intersect(ansible_play_hosts_all) }}"

- name: Check that the Sentinels to be stopped have no other monitors
  cistern.core.redis_remove:
    unit: "{{ __redis_removal.sentinel.unit }}"
    conf: "{{ __redis_removal.sentinel.conf }}"
    monitors: "{{ __redis_removal.sentinel.monitors }}"
    validate_only: true
  when: inventory_hostname in __redis_check.leaving.sentinels
  ignore_unreachable: true
  any_errors_fatal: true
  tags: [redis, redis_remove]

- name: Empty the nodes that leave a cluster
  cistern.core.redis_cluster:
    cluster: "{{ __redis_server.deployment }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    password: "{{ redis_password }}"
  when: __redis_removal.changes_cluster
  # what is not empty must not stop
  any_errors_fatal: true
  tags: [redis, redis_remove]

- name: Stop the instance; one that cannot be reached any more is gone already
  cistern.core.redis_remove:
    unit: "{{ __redis_removal.instance.unit }}"
    conf: "{{ __redis_removal.instance.conf }}"
    files: "{{ __redis_removal.instance.files }}"
    data: "{{ redis_remove_data | default(false) }}"
    host: "{{ inventory_hostname }}"
    confirm: "{{ cistern_confirm | default([]) }}"
    data_dir: "{{ redis_data_dir }}"
    deployment: "{{ __redis_removal.instance.deployment }}"
    password: "{{ redis_password }}"
    sentinel_password: "{{ __redis_removal.instance.sentinel_password }}"
  when: inventory_hostname in __redis_check.leaving.instances
  ignore_unreachable: true
  tags: [redis, redis_remove]

# where one refuses to stop, as a primary does, the others go on to know it, and its backups are taken
- name: Let the others go on without it
  when: not __redis_removal.has_failed
  tags: [redis, redis_remove]
  block:
    - name: Take the programs of its backups away; the backups stay
      cistern.core.systemd_units:
        service: "{{ __redis_removal.backup }}"
      when: __redis_removal.backup != {}
      ignore_unreachable: true

    - name: Let the nodes that stay forget them
      cistern.core.redis_cluster:
        cluster: "{{ __redis_server.deployment }}"
        confirm: "{{ cistern_confirm | default([]) }}"
        password: "{{ redis_password }}"
      when: __redis_removal.changes_cluster and not ansible_check_mode

    - name: Update the start guard's member list
      cistern.core.managed_files:
        files: "{{ __redis_removal.start_guard_files }}"
      when: __redis_removal.start_guard_files != []
      ignore_unreachable: true

    - name: Stop a Sentinel that nobody needs any more
      cistern.core.redis_remove:
        unit: "{{ __redis_removal.sentinel.unit }}"
        conf: "{{ __redis_removal.sentinel.conf }}"
        monitors: "{{ __redis_removal.sentinel.monitors }}"
        files: "{{ __redis_removal.sentinel.files }}"
      when: inventory_hostname in __redis_check.leaving.sentinels
      ignore_unreachable: true

    - name: Configure the Sentinels that stay
      cistern.core.redis_sentinel:
        phase: change
        sentinel: "{{ __redis_sentinel }}"
      when: inventory_hostname in __redis_check.sentinels

    - name: Make the Sentinels forget what left, one after the other
      ansible.builtin.include_tasks: sentinel_phase.yml
      loop: "{{ ['forget'] | product(__redis_check.sentinels) | list }}"
      loop_control:
        loop_var: __redis_phase_and_host
      when: inventory_hostname in __redis_check.sentinels

- name: Check the health of the deployment
  ansible.builtin.import_tasks: health.yml
  vars:
    __redis_verifies: "{{ __redis_removal.verifies }}"
