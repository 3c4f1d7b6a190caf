fires:
  have:
    feed3:
      redis:
        node:
          ok: false
  findings:
    - feed3 CLUSTER_STATE_FAIL
  finding:
    message: [feed3, CLUSTERDOWN]
    evidence: [[feed1, feed2, feed4, feed5, feed6]]
    fix: redis-cli --askpass cluster info
quiet:
  # Full coverage is required and one slot is unserved, which is reported instead.
  have:
    feed2:
      redis:
        node:
          entries:
            id-feed2:
              slots:
                - 5462-10922
    feed3:
      redis:
        config:
          cluster-require-full-coverage: "yes"
        node:
          ok: false
  findings:
    - feed1 CLUSTER_SLOTS_UNCOVERED
    - feed1 CLUSTER_SETTINGS
