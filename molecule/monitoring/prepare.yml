- name: Serve Citus packages
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Set a restrictive umask on some machines
  ansible.builtin.import_playbook: ../shared/harden.yml
  vars: {hardened: "redis3:worker1:watch1"}
