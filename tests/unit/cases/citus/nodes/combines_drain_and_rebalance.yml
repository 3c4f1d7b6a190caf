# A separate rebalance after the drain would move the same shards twice.
want: {rebalance: true, nodes: {w3: {state: absent}}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
  - [CITUS_NODE_DRAIN_AND_REBALANCE, w3, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
