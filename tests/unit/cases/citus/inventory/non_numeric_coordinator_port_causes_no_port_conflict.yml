hosts:
  c: {machine: m, says: {citus_port: many}}
  w: {machine: m, says: {citus_port: 1, citus_cluster: w}}
errors:
  - [VAR_WRONG_TYPE, citus_port, many, '[c]']
warnings:
  - CITUS_NODES_SHARE_MACHINE
