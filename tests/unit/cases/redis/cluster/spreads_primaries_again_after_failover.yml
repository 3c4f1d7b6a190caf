# Two of three primaries are on one machine, whose loss would leave no majority for a failover.
servers:
  r1: {of: r4}
  r4: {of: null, epoch: 9, slots: [0-5460]}
steps:
  - [CLUSTER_FAILOVER, [r4, r1]]
