# The files are current, but the run was interrupted before the server reloaded them.
spec: {certificate: {ca: /etc/ssl/cistern-redis/cache/ca.crt}}
state:
  has_unloaded_certificates: true
  running: {tls-port: '7379'}
  wanted: {tls-port: '7379'}
  on_disk: {tls-port: '7379'}
steps:
  - [TLS_RELOAD_CERTIFICATES]
