# An operator's own play, which has no application host.
- name: Provision the queue servers
  # A regular expression, because the linter's inventory lacks this group.
  hosts: ~^queue$
  become: true
  gather_facts: false
  roles:
    - cistern.core.redis
