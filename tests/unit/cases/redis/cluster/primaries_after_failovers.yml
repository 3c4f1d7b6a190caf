# two of three on one machine: without it nobody could fail over
servers:
  r1: {of: r4}
  r4: {of: null, epoch: 9, slots: [0-5460]}
steps:
  - [CLUSTER_FAILOVER, [r4, r1]]
