want: {settings: {max_connections: 200}, conf: {content: y}, phase: restart}
have:
  new_values: {max_connections: '200'}
  tls: {renewal: {code: TLS_CERT_EXPIRED, problem: details}}
  files: {/etc/postgresql/15/citus/pg_hba.conf: null}
  versions: {postgresql: ['15.19', '15.20']}
steps:
  - [TLS_INSTALL_CERTIFICATE, details]
  - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
  - [UNIT_RESTART, [15/citus, max_connections, 100, 200, postgresql, '15.19', '15.20']]
