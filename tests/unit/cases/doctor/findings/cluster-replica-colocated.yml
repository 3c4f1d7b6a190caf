fires:
  have:
    feed4:
      redis:
        node:
          knows:
            id-feed4:
              of: id-feed1
    feed6:
      redis:
        node:
          knows:
            id-feed6:
              of: id-feed2
  findings:
    - feed4 cluster-replica-colocated
  finding:
    message: [feed1]
    fix: ansible-playbook -i inventories/staging playbooks/redis.yml
quiet:
  # Each replica now follows a different primary, but still one on another machine.
  have:
    feed4:
      redis:
        node:
          knows:
            id-feed4:
              of: id-feed3
    feed5:
      redis:
        node:
          knows:
            id-feed5:
              of: id-feed1
    feed6:
      redis:
        node:
          knows:
            id-feed6:
              of: id-feed2
