# The new worker is empty, so it receives all shards of the drained worker.
want: {nodes: {w1: {state: absent}}, free_bytes: {w2: 0, w3: 90000000}}
have: {nodes: {w3: null}, shards: {w3: null}}
refused:
  - [CITUS_DISK_SPACE_INSUFFICIENT, [w3, 86 MB, 96 MB, w1]]
