# its unit is postgresql@17-NAME, and pg_lsclusters parts there
hosts: {c: {says: {citus_cluster: my-cluster}}}
errors:
  - [VAR_INVALID_FORMAT, citus_cluster, my-cluster, '[c]']
