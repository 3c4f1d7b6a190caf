- name: Run the collection's testinfra checks
  ansible.builtin.import_playbook: ../../playbooks/verify.yml

- name: Run the checks that all scenarios share
  ansible.builtin.import_playbook: scenario_tests.yml
  vars: {__scenario_suite: shared}
