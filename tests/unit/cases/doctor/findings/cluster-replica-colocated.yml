fires:
  have:
    feed4:
      redis:
        node:
          entries:
            id-feed4:
              primary_id: id-feed1
    feed6:
      redis:
        node:
          entries:
            id-feed6:
              primary_id: id-feed2
  findings:
    - feed4 CLUSTER_REPLICA_COLOCATED
  finding:
    message: [feed1]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  # Each replica now follows a different primary, but still one on another machine.
  have:
    feed4:
      redis:
        node:
          entries:
            id-feed4:
              primary_id: id-feed3
    feed5:
      redis:
        node:
          entries:
            id-feed5:
              primary_id: id-feed1
    feed6:
      redis:
        node:
          entries:
            id-feed6:
              primary_id: id-feed2
