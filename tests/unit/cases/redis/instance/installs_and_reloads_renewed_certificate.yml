# No other TLS setting changes.
want: {certificate: {ca: /etc/ssl/cistern-redis/cache/ca.crt}}
have:
  certificate: its certificate ends within 30 days
  running: {tls-port: '7379'}
  wanted: {tls-port: '7379'}
  on_disk: {tls-port: '7379'}
steps:
  - [TLS_INSTALL_CERTIFICATE, 30]
  - [TLS_RELOAD_CERTIFICATES]
