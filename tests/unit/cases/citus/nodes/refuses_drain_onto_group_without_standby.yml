# Patroni starts the standby of the new group w3 only after the shards would have moved.
want: {nodes: {w1: {shards: false}, w3: {members: [{host: w3, address: 10.0.0.13, port: 5432}, {host: w4, address: 10.0.0.14, port: 5432}]}}}
have: {nodes: {w3: null}, shards: {w3: null}}
refused:
  - [CITUS_DRAIN_TARGET_HAS_NO_STANDBY, w1, w3]
