# Nothing is installed yet.
have:
  exists: false
  version: null
  running: null
  versions: {}
  unit: {active: inactive}
  tls: {is_bundle_current: false, renewal: {code: TLS_CERT_MISSING, problem: details}}
  files:
    /etc/ssl/cistern-citus/ca.crt: null
    /etc/postgresql/15/citus/pg_hba.conf: null
    /etc/postgresql/15/citus/pg_ident.conf: null
    /etc/postgresql/15/citus/conf.d/50-cistern.conf: null
steps:
  - [CITUS_CLUSTER_CREATE, 15/citus, /var/lib/postgresql/15/citus]
  - [TLS_INSTALL_CERTIFICATE, details]
  - [FILE_WRITE, /etc/ssl/cistern-citus/ca.crt]
  - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
  - [FILE_WRITE, /etc/postgresql/15/citus/pg_ident.conf]
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [UNIT_START, 15/citus]
