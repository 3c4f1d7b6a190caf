---
# The first play of the other playbooks. It fails if the inventory has none of the groups in __cistern_groups, because Ansible
# would skip their plays and exit with 0. It gathers facts only from hosts whose variables use them.

- name: Run the preflight checks
  hosts: all,localhost
  gather_facts: false
  tasks:
    - name: Check the inventory groups, and gather facts if variables use them
      ansible.builtin.setup:
      loop: "{{ lookup('cistern.core.spec', 'preflight.hosts_needing_facts') }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      ignore_unreachable: true
      run_once: true
      tags: [always]
