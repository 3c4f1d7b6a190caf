# CONFIG SET of a port alone does not reload certificates (applyTLSPort in src/config.c).
spec: {certificate: {ca: /etc/ssl/cistern-redis/cache/ca.crt}}
state:
  certificate_renewal: {code: TLS_CERT_EXPIRING, problem: the certificate expires within 30 days}
  running: {tls-port: '7379'}
  wanted: {tls-port: '7380'}
  on_disk: {tls-port: '7380'}
steps:
  - [TLS_INSTALL_CERTIFICATE, 30]
  - [TLS_RELOAD_CERTIFICATES]
  - [REDIS_SET_CONFIG, [tls-port, 7379, 7380]]
