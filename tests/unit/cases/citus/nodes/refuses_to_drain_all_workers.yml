want: {nodes: {w1: {state: absent}, w2: {state: absent}, w3: {state: absent}}}
refused:
  - [CITUS_NO_DRAIN_TARGET, w1, 'w2, w3']
