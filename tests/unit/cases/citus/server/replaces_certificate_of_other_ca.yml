have: {tls: {renewal: {code: TLS_CERT_OTHER_CA, problem: details}}}
steps:
  - [TLS_INSTALL_CERTIFICATE, details]
  - [CITUS_RELOAD_CONFIG, 15/citus]
