hosts:
  c: {machine: 10.0.0.1}
  w1: {machine: 10.0.0.2}
  w2: {machine: 10.0.0.2, says: {citus_port: 5433, citus_cluster: second}}
warnings:
  - [CITUS_NODES_SHARE_MACHINE, '[w1, w2]']
