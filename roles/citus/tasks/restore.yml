---
# The verb of playbooks/citus_restore.yml: all nodes go through each phase together, and no client notices anything until all
# of them have the data of the restore point beside their own. What a name means is in vars/main/restore.yml.

- name: Restore | Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Restore | Validate the request
  ansible.builtin.assert:
    that: __citus_restore_errors == []
    fail_msg: "{{ __citus_restore_errors | join('\n') }}. No host was touched."
    quiet: true
  run_once: true
  tags: [always]

- name: Restore | Leave a node alone that is to leave the cluster
  ansible.builtin.meta: end_role
  when: __citus_state != 'present'
  tags: [always]

- name: Restore | Observe what there is to restore, and whether a restore has begun
  cistern.core.citus_restore:
    phase: observe
    restore: __citus_restore_args
  register: __citus_restore_observed
  check_mode: false
  tags: [citus, citus_restore]

- name: Restore | List the restore points
  ansible.builtin.debug:
    msg: "{{ __citus_restore_found | cistern.core.citus_restore_lines }}"
  run_once: true
  when: citus_restore_to | default('', true) == ''
  tags: [citus, citus_restore]

- name: Restore | Leave where no restore point is named
  ansible.builtin.meta: end_role
  when: citus_restore_to | default('', true) == ''
  tags: [citus, citus_restore]

- name: Restore | Lock the cluster
  ansible.builtin.import_tasks: lock.yml

- name: Restore | Refuse what cannot be restored
  ansible.builtin.assert:
    that: __citus_restore_plan.errors == []
    fail_msg: "{{ __citus_restore_plan.errors | join('\n') }}\nNothing was changed."
    quiet: true
  run_once: true
  tags: [citus, citus_restore]

- name: Restore | Observe as whom the application logs in, unless the server is down
  cistern.core.citus_password: {phase: observe, database: postgres, port: "{{ citus_port }}", roles: "{{ __citus_roles }}", password: "{{ citus_password }}"}
  register: __citus_role_before
  when: __citus_restore_serves
  failed_when: false
  tags: [citus, citus_restore]

- name: Restore | Restore beside the data, and count what is there
  cistern.core.citus_restore: {phase: fetch, restore: __citus_restore_args}
  register: __citus_restore_fetched
  tags: [citus, citus_restore]

- name: Restore | Stop the nodes, and keep clients out
  cistern.core.citus_restore: {phase: close, restore: __citus_restore_args}
  register: __citus_restore_closed
  when: __citus_restore_problems == []
  tags: [citus, citus_restore]

- name: Restore | Start them with the restored data
  cistern.core.citus_restore: {phase: replace, restore: __citus_restore_args}
  register: __citus_restore_replaced
  when: __citus_restore_problems == []
  tags: [citus, citus_restore]

- name: Restore | Prove the cluster on its coordinator
  cistern.core.citus_restore: {phase: prove, restore: __citus_restore_args}
  register: __citus_restore_proven
  when: __citus_is_coordinator and __citus_restore_problems == []
  tags: [citus, citus_restore]

- name: Restore | Let clients in, or have everything as it was
  cistern.core.citus_restore: {phase: finish, restore: __citus_restore_args, problems: "{{ __citus_restore_problems }}"}
  environment: "{{ __citus_silently }}"
  tags: [citus, citus_restore]

- name: Restore | Report what could not be done
  ansible.builtin.assert:
    that: __citus_restore_problems == []
    fail_msg: "[RESTORE_ROLLED_BACK] Nothing was restored, and everything is as it was: {{ __citus_restore_problems | join('; ') }}."
    quiet: true
  run_once: true
  tags: [citus, citus_restore]

- name: Restore | Converge what is of that moment to the inventory
  ansible.builtin.include_role:
    name: citus
    rolespec_validate: false
    apply:
      tags: [citus, citus_restore]
  when: not ansible_check_mode
  tags: [citus, citus_restore]
