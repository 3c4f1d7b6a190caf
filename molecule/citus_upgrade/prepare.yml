- name: Serve Citus from an APT repository
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Serve the previous PostgreSQL version
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Add the packages of the previous Debian release to the repository
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", tests/support/postgresql_archive.py, "{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/inventory.yml"]
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
