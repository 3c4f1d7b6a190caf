want: {nodes: {w2: {state: absent}, w3: {state: absent}}, free_bytes: {c: 1000000}}
have: {nodes: {c: {should_have_shards: true}}}
refused:
  - [CITUS_DISK_SPACE_INSUFFICIENT, [c, 977 kB, 144 MB, 'w2, w3']]
