---
# Another citus_password, and no client is refused meanwhile: a second role of the application gets it, the applications get their .env
# with that and restart, and when nobody is connected any more with the old password, that is taken away.
#
#   ansible-playbook -i inventories/<environment> playbooks/citus_rotate.yml -e citus_rotate=<database>
#
# Write the new password into citus_password before. Killed anywhere, the same command goes on. Page: docs/citus-rotate.md.
# Tags: those of app_env.yml and citus.yml, such as citus, citus_rotate. The checks run with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [citus]}

- name: Citus, all who share the password
  hosts: all
  gather_facts: false
  tasks:
    - name: Refuse where an application or the cluster is not in the run
      ansible.builtin.assert:
        that: >-
          groups.app | default([]) | difference(ansible_play_hosts_all) == [] and groups.citus | default([]) | intersect(ansible_play_hosts_all) != []
        fail_msg: >-
          [CITUS_ROTATION_LIMIT_PARTIAL]
          --limit: a password changes on all nodes, and for each host of the group app; leave it out. No host was touched.
        quiet: true
      run_once: true
      tags: [always]

- name: Citus, two passwords at once
  hosts: citus
  become: true
  gather_facts: false
  # one node without the new password refuses clients that have it
  any_errors_fatal: true
  # one that is out of reach would end this play alone, and applications would get the new one
  max_fail_percentage: 0
  tasks:
    - name: Accept the new password beside the old one
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: rotate
        rolespec_validate: false

- name: The applications
  ansible.builtin.import_playbook: app_env.yml
  when: groups.app | default([]) != []

- name: Citus, clients with the old password
  hosts: citus
  become: true
  gather_facts: false
  # the old one is taken away everywhere or nowhere
  any_errors_fatal: true
  max_fail_percentage: 0
  tasks:
    - name: Wait until nobody has it any more
      ansible.builtin.import_role:
        name: cistern.core.citus
        tasks_from: rotated
        rolespec_validate: false

# a check run has not given the new one to anybody, and would tell of the old role
- name: The new password alone
  ansible.builtin.import_playbook: citus.yml
  when: not ansible_check_mode
