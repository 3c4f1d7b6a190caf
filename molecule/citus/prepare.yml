- name: Serve the previous Citus release, so that the tests can upgrade
  ansible.builtin.import_playbook: ../shared/citus.yml
  vars: {release: previous}
