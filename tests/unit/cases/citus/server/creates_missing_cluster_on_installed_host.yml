# For example after pg_dropcluster. Leftover files are examined again once the cluster exists.
have:
  exists: false
  running: null
  versions: {}
  unit: {active: inactive}
  files: {/etc/postgresql/15/citus/pg_hba.conf: null, /etc/postgresql/15/citus/pg_ident.conf: null}
steps:
  - [CITUS_CLUSTER_CREATE, 15/citus, /var/lib/postgresql/15/citus]
  - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
  - [FILE_WRITE, /etc/postgresql/15/citus/pg_ident.conf]
  - [UNIT_START, 15/citus]
