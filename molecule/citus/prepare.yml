- name: Serve the previous Citus release from an APT repository for the upgrade tests
  ansible.builtin.import_playbook: ../shared/citus.yml
  vars: {release: previous}
