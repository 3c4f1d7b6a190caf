want: {nodes: {w2: {address: 10.0.0.11}, w3: {address: 10.0.0.10}}}
refused:
  - [CITUS_ENDPOINT_DUPLICATE, '10.0.0.10 5432, 10.0.0.11 5432']
notes:
  - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.12 5432, 8]
  - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]
  - [CITUS_NODE_HAS_NO_SHARDS, w3]
