- name: Serve Citus packages to the hosts
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Publish the Citus packages on the APT repository host
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - tests/support/citus_archive.py
          - "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory.yml"
          - --release={{ release | default('latest') }}
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: __published
      changed_when: true

    - name: Report whether real Citus or the test stand-in is in use
      ansible.builtin.debug:
        msg: "{{ __published.stdout }}"
