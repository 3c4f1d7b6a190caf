hosts:
  c: {machine: 10.0.0.1, says: {citus_address: 10.0.0.1}}
  w:
    machine: 10.0.0.1
    says: {citus_address: 10.0.0.2, citus_port: 5433, citus_cluster: two, citus_data_dir: /var/lib/postgresql/17/x/../citus/}
errors:
  - [CITUS_DATA_DIR_DUPLICATE, citus_data_dir]
warnings:
  - CITUS_NODES_SHARE_MACHINE
