fires:
  have:
    feed1:
      redis:
        node:
          knows:
            id-feed1:
              epoch: 2
  findings:
    - feed1 cluster-epochs
  finding:
    message: [feed1, feed2]
    evidence: [2]
    fix: redis-cli cluster bumpepoch
quiet:
  # A replica has the epoch of its primary.
  have:
    feed6:
      redis:
        node:
          knows:
            id-feed6:
              epoch: 2
