have: {nodes: {w2: {synced: false}}}
steps:
  - CITUS_METADATA_WAIT
