- name: Remove the hosts of the scenario
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Remove the hosts and their network
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ molecule_project }}/lab/hosts.py"
          - down
          - --inventory={{ molecule_scenario }}/inventory.yml
      changed_when: true
      vars:
        molecule_project: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
        molecule_scenario: "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}"

    - name: Remove the CAs in the default directory
      ansible.builtin.file:
        path: "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') or undef() }}/.cistern-pki"
        state: absent
