- name: Test changes, faults and interrupted runs
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run the scenario's pytest suite against its hosts
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - -m
          - pytest
          - --verbose
          - --durations=15
          - -m
          - "{{ 'smoke' if lookup('env', 'CISTERN_TEST_SMOKE') and __scenario_suite is undefined else '' }}"
          - --ansible-inventory={{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory.yml
          - tests/scenarios/{{ __scenario_suite | default(lookup('env', 'MOLECULE_SCENARIO_NAME')) }}
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: __scenario_tests
      changed_when: true
      # The next task fails instead, because the default callback prints a failed command's output on one line.
      failed_when: false

    - name: Show the test results
      ansible.builtin.debug:
        msg: "{{ __scenario_tests.stdout_lines + __scenario_tests.stderr_lines }}"
      failed_when: __scenario_tests.rc != 0
