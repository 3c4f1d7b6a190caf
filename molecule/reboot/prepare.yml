- name: Serve Citus from an APT repository
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Serve Patroni from that repository
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Publish a supported Patroni version for Debian 12
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", tests/support/patroni_archive.py, molecule/reboot/inventory.yml]
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
