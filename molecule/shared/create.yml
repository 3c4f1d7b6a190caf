- name: Start the hosts of the scenario
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Start the lab containers
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ molecule_project }}/lab/hosts.py"
          - up
          - --inventory={{ molecule_scenario }}/inventory.yml
      changed_when: true
      vars:
        molecule_project: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
        molecule_scenario: "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}"
