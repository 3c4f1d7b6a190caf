# Both nodes would use the same Unix socket.
hosts:
  c: {machine: 10.0.0.1, says: {citus_data_dir: /data}}
  w: {machine: 10.0.0.1, says: {citus_address: 10.0.0.2, citus_cluster: second, citus_data_dir: /data}}
errors:
  - [CITUS_PORT_DUPLICATE, citus_port, 5432]
  - [CITUS_DATA_DIR_DUPLICATE, citus_data_dir]
warnings:
  - CITUS_NODES_SHARE_MACHINE
