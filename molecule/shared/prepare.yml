- name: Wait for the new hosts
  hosts: all
  gather_facts: false
  tasks:
    - name: Wait for the SSH connection
      ansible.builtin.wait_for_connection:
        timeout: 30
