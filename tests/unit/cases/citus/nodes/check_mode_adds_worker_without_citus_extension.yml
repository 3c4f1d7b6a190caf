# Check mode does not create the database of a new host.
check_mode: true
have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {extension: null}}}
steps:
  - [CITUS_NODE_ADD, w3]
notes:
  - [CITUS_EXTENSION_MISSING, w3, CREATE EXTENSION citus]
