# An operator's own play, which has no application host.
- name: Provision the queue servers
  hosts: queue
  become: true
  gather_facts: false
  roles:
    - cistern.core.redis
