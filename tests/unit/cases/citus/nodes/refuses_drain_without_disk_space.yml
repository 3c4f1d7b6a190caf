# Each of the two remaining workers receives 40 MB and needs a margin for the copy.
want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 47000000, w2: 90000000}}
refused:
  - [CITUS_DISK_SPACE_INSUFFICIENT, [w1, 45 MB, 48 MB, w3]]
