- name: Wait for the test host
  hosts: all
  gather_facts: false
  tasks:
    - name: Wait for the SSH connection
      ansible.builtin.wait_for_connection:
        timeout: 30
