# Each remaining worker receives 40 MB and needs a margin of 20%.
want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 50331648, w2: 50331648}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
  - [CITUS_NODE_DRAIN, w3, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
