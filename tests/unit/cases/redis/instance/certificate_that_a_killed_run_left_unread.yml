# nothing is due: a run wrote the files, and was killed before it told the server
want: {certificate: {ca: /etc/ssl/cistern-redis/cache/ca.crt}}
have:
  unread: true
  running: {tls-port: '7379'}
  wanted: {tls-port: '7379'}
  on_disk: {tls-port: '7379'}
steps:
  - [TLS_RELOAD_CERTIFICATES]
