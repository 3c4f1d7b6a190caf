want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 50331648, w2: 50331647}}
refused:
  - [CITUS_DISK_SPACE_INSUFFICIENT, [w2, 48 MB, 48 MB, w3]]
