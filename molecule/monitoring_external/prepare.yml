- name: Serve Citus packages
  ansible.builtin.import_playbook: ../shared/citus.yml

- name: Install the operator's own monitoring
  hosts: watch1:node1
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
