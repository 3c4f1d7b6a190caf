# A slot was removed from feed2, but the other nodes still list feed2 as its owner.
fires:
  have:
    feed2:
      redis:
        node:
          entries:
            id-feed2:
              slots:
                - 5462-10922
  findings:
    - feed1 CLUSTER_SLOTS_UNCOVERED
  finding:
    message: [feed, 1, 5461]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  have:
    feed1:
      redis:
        node:
          entries:
            id-feed1:
              epoch: 4
              slots:
                - 0-5461
    feed2:
      redis:
        node:
          entries:
            id-feed2:
              slots:
                - 5462-10922
