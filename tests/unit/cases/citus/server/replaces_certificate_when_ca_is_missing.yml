have: {tls: {why: '[TLS_CA_MISSING] details'}}
steps:
  - [TLS_INSTALL_CERTIFICATE, TLS_CA_MISSING, details]
  - [CITUS_RELOAD_CONFIG, 15/citus]
