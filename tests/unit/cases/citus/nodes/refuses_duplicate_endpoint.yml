want: {nodes: {w3: {address: 10.0.0.12}}}
refused:
  - [CITUS_ENDPOINT_DUPLICATE, 10.0.0.12 5432]
notes:
  - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]
