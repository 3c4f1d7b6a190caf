want: {nodes: {w1: {shards: false}, w3: {members: [{host: w3, address: 10.0.0.13, port: 5432}, {host: w4, address: 10.0.0.14, port: 5432}]}}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w1]
  - [CITUS_NODE_DRAIN, w1, 80 MB]
  - CITUS_MOVE_WAIT
