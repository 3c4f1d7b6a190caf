- name: Serve Citus from an APT repository
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Serve an S3 backup repository
  ansible.builtin.import_playbook: ../shared/object_store.yml
