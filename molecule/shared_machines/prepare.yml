- name: Serve Citus packages
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Serve Patroni
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Publish a supported Patroni version for Debian 12
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", tests/support/patroni_archive.py, "{{ playbook_dir }}/inventory.yml"]
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true

- name: Install the operator's own monitoring
  hosts: ~^(watch1|node1)$
  become: true
  tasks:
    - name: Install the distribution's package
      ansible.builtin.apt:
        name: "{{ own_service }}"
        update_cache: true
        install_recommends: false

    - name: Start its service
      ansible.builtin.systemd_service:
        name: "{{ own_service }}"
        state: started
