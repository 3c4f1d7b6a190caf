# The unit is postgresql@17-NAME, and pg_lsclusters splits the name at the hyphen.
hosts: {c: {says: {citus_cluster: my-cluster}}}
errors:
  - [VAR_INVALID_FORMAT, citus_cluster, my-cluster, '[c]']
