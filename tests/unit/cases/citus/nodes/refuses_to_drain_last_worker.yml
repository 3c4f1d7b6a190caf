want: {nodes: {w2: null, w3: null, w1: {state: absent}}}
have: {nodes: {w2: null, w3: null}, shards: {w2: null, w3: null}, probes: {w2: null, w3: null}}
refused:
  - [CITUS_NO_DRAIN_TARGET, w1]
