- name: Serve Citus from an APT repository
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Serve an S3 backup repository
  ansible.builtin.import_playbook: ../shared/object_store.yml

- name: Create a cluster that has data and no high availability
  hosts: localhost
  gather_facts: false
  vars:
    molecule_project: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    molecule_scenario: "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}"
  tasks:
    - name: Provision one coordinator and one worker
      ansible.builtin.command:
        argv: [ansible-playbook, "--inventory={{ molecule_scenario }}/without_ha.yml", playbooks/citus.yml]
        chdir: "{{ molecule_project }}"
      changed_when: true

    - name: Create and fill the distributed tables
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", tests/support/citus_transfers.py, "{{ molecule_scenario }}/without_ha.yml"]
        chdir: "{{ molecule_project }}"
      changed_when: true
