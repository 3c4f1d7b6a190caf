- name: Serve the vendor's packages from the first host
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Build and sign the repository
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - tests/support/redis_archive.py
          - "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory.yml"
          - pinned
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
