- name: Change, break and interrupt the instances
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run the scenario's tests of effects against its hosts
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - -m
          - pytest
          - --verbose
          - --durations=15
          - -m
          - "{{ 'smoke' if lookup('env', 'CISTERN_TEST_SMOKE') else '' }}"
          - --ansible-inventory={{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory.yml
          - tests/effects/{{ lookup('env', 'MOLECULE_SCENARIO_NAME') }}
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: __effects
      changed_when: true

    - name: Show what was tested
      ansible.builtin.debug:
        var: __effects.stdout_lines
