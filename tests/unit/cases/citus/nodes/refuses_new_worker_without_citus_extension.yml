have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {extension: null}}}
refused:
  - [CITUS_EXTENSION_MISSING, w3, CREATE EXTENSION citus]
notes:
  - [CITUS_EXTENSION_MISSING, w3, CREATE EXTENSION citus]
