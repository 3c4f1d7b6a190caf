have: {tls: {why: '[TLS_CERT_EXPIRING] details'}}
steps:
  - [TLS_INSTALL_CERTIFICATE, TLS_CERT_EXPIRING, details]
  - [CITUS_RELOAD_CONFIG, 15/citus]
