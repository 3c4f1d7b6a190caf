- name: Serve Citus from an APT repository
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Serve an S3 backup repository
  ansible.builtin.import_playbook: ../shared/object_store.yml

- name: Serve Patroni from the APT repository
  hosts: localhost
  gather_facts: false
  vars:
    molecule_project: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    molecule_scenario: "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}"
  tasks:
    - name: Publish a supported Patroni version for Debian 12
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", tests/support/patroni_archive.py, "{{ molecule_scenario }}/inventory.yml"]
        chdir: "{{ molecule_project }}"
      changed_when: true
