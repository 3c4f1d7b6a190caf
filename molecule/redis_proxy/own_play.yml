# An operator's own play, which has no application host.
- name: Provision the queue servers
  # The linter's inventory has the group `cache`, but not `queue`.
  hosts: redis:!cache
  become: true
  gather_facts: false
  roles:
    - cistern.core.redis
