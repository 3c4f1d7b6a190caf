fires:
  have:
    feed1:
      redis:
        node:
          entries:
            id-feed1:
              epoch: 2
  findings:
    - feed1 CLUSTER_EPOCHS
  finding:
    message: [feed1, feed2]
    evidence: [2]
    fix: redis-cli --askpass cluster bumpepoch
quiet:
  # A replica has the epoch of its primary.
  have:
    feed6:
      redis:
        node:
          entries:
            id-feed6:
              epoch: 2
