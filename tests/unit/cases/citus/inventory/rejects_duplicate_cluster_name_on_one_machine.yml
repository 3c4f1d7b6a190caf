hosts:
  c: {machine: m, says: {citus_data_dir: /srv/c}}
  w: {machine: m, says: {citus_port: 5433, citus_data_dir: /srv/w}}
errors:
  - [CITUS_CLUSTER_NAME_DUPLICATE, citus_cluster]
warnings:
  - CITUS_NODES_SHARE_MACHINE
