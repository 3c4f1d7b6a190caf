hosts: {c: {machine: 10.0.0.1}, w: {machine: 10.0.0.1, says: {citus_port: '5432'}}}
errors:
  - [CITUS_ENDPOINT_DUPLICATE, citus_port, 10.0.0.1, 5432]
  - [CITUS_CLUSTER_NAME_DUPLICATE, citus_cluster]
warnings:
  - CITUS_NODES_SHARE_MACHINE
