have: {tls: {renewal: {code: TLS_CERT_EXPIRING, problem: details}}}
steps:
  - [TLS_INSTALL_CERTIFICATE, details]
  - [CITUS_RELOAD_CONFIG, 15/citus]
