# three times 80 MB on two nodes are 40 MB more for each, and a copy needs some more
want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 47000000, w2: 90000000}}
refused:
  - [CITUS_DISK_SPACE_INSUFFICIENT, [w1, 45 MB, 48 MB, w3]]
