want: {settings: {work_mem: 8MB}, conf: {content: y}}
have: {tls: {renewal: {code: TLS_CERT_MISSING, problem: details}}}
steps:
  - [TLS_INSTALL_CERTIFICATE, details]
  - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
  - [CITUS_RELOAD_CONFIG, 15/citus]
