hosts:
  c: {machine: m, says: {citus_port: 1}}
  w: {machine: m, says: {citus_port: many, citus_cluster: w}}
errors:
  - [VAR_WRONG_TYPE, citus_port, many, '[w]']
warnings:
  - CITUS_NODES_SHARE_MACHINE
