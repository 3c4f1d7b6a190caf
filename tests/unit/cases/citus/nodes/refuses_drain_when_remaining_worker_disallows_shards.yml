want: {nodes: {w1: {state: absent}, w2: {state: absent}, w3: {shards: false}}}
have: {nodes: {w3: {should_have_shards: false}}, shards: {w3: {count: 0, bytes: 0}}}
refused:
  - [CITUS_NO_DRAIN_TARGET, w1, w2]
