---
# Copies the selected backup from the member that has it to the primary, through the controller.

- name: Record the systemd unit and state directory of each host's backup job
  ansible.builtin.set_fact:
    __redis_transfer_job: {unit: "{{ __redis_backup.unit }}", state: "{{ __redis_backup.state }}"}

- name: Select the backup and check that it can be restored
  ansible.builtin.import_tasks: restore_module.yml
  vars:
    __redis_restore_action: preview the steps, without changing anything
  check_mode: true

- name: Transfer the backup
  when: __redis_restored.transfer | default(none) is not none
  vars:
    # Ansible evaluates delegate_to even on the hosts that skip the block.
    __redis_transfer: "{{ __redis_restored.transfer | default({'host': inventory_hostname}, true) }}"
  block:
    # The login user owns the file so that fetch can stream it. With become, fetch would hold it in memory.
    - name: Create a temporary file on the member that has the backup
      ansible.builtin.tempfile:
        path: /var/tmp
        prefix: cistern-restore-
      become: false
      delegate_to: "{{ __redis_transfer.host }}"
      register: __redis_transfer_remote

    - name: Export the backup
      cistern.core.redis_backup_export:
        unit: "{{ hostvars[__redis_transfer.host].__redis_transfer_job.unit }}"
        state: "{{ hostvars[__redis_transfer.host].__redis_transfer_job.state }}"
        backup: "{{ __redis_transfer.id }}"
        recovery_time: "{{ __redis_transfer.recovery_time }}"
        dest: "{{ __redis_transfer_remote.path }}"
      delegate_to: "{{ __redis_transfer.host }}"

    - name: Create a private directory on the controller
      ansible.builtin.tempfile:
        state: directory
        prefix: cistern-restore-
      become: false
      delegate_to: localhost
      register: __redis_transfer_local

    # The removal must not run before the task above has registered the path, which a host could otherwise supply as a fact.
    - name: Copy the backup through the controller
      block:
        - name: Download the backup
          ansible.builtin.fetch:
            src: "{{ __redis_transfer_remote.path }}"
            dest: "{{ __redis_transfer_local.path }}/dump.rdb"
            flat: true
          become: false
          delegate_to: "{{ __redis_transfer.host }}"

        - name: Upload the backup to the primary
          ansible.builtin.copy:
            src: "{{ __redis_transfer_local.path }}/dump.rdb"
            dest: "{{ __redis_transfer.path }}"
            decrypt: false
            mode: '0600'
          diff: false
      always:
        - name: Remove the copy on the controller
          ansible.builtin.file:
            path: "{{ __redis_transfer_local.path }}"
            state: absent
          become: false
          delegate_to: localhost
  always:
    - name: Remove the exported file
      ansible.builtin.file:
        path: "{{ __redis_transfer_remote.path }}"
        state: absent
      delegate_to: "{{ __redis_transfer.host }}"
      when: __redis_transfer_remote.path is defined
