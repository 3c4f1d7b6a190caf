- name: Provision Redis and Citus
  ansible.builtin.import_playbook: ../../playbooks/site.yml

- name: Deploy the example application
  ansible.builtin.import_playbook: ../../examples/app.yml
