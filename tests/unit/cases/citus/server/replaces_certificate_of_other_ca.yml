have: {tls: {why: '[TLS_CERT_OTHER_CA] details'}}
steps:
  - [TLS_INSTALL_CERTIFICATE, TLS_CERT_OTHER_CA, details]
  - [CITUS_RELOAD_CONFIG, 15/citus]
