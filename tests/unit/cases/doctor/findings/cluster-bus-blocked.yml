# feed3 can still open connections to the other nodes, so they do not mark it as failed.
fires:
  have:
    feed2:
      redis:
        node:
          unanswered:
            id-feed3: 12
    feed4:
      redis:
        node:
          entries:
            id-feed3:
              connected: false
  findings:
    - feed2 CLUSTER_BUS_BLOCKED
  finding:
    message: [feed3, 16379]
    evidence: [[feed2, feed4]]
    fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.23 16379
quiet:
  # The ping was sent only a moment ago.
  have:
    feed2:
      redis:
        node:
          unanswered:
            id-feed3: 1
