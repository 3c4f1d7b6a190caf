---
# Follows preflight.yml in the Redis and cache operations. Stores host patterns for cistern_target, so that the later plays spend no
# time on other deployments. Without a valid target there are none, and the plays use their groups. Contacts no host.

- name: Select the hosts of the target
  hosts: all,localhost
  gather_facts: false
  tasks:
    - name: Find the hosts of the deployment in cistern_target
      ansible.builtin.set_fact:
        __cistern_target_hosts: "{{ lookup('cistern.core.spec', 'target.hosts') }}"
      delegate_to: localhost
      delegate_facts: true
      run_once: true
      tags: [always]
