- name: Start the test host
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Start the container
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", "{{ __lab }}/container.py", up, "{{ lab_container }}"]
      register: __container
      changed_when: true

    - name: Report the distribution and the container engine
      ansible.builtin.debug:
        msg: "{{ __container.stdout }}"
