versions: ['6.0', '8.0', null]
config: {tls-port: 6380}
errors:
  - [TLS_DIRECTIVE_MISSING, tls-port, tls-cert-file]
  - [TLS_DIRECTIVE_MISSING, tls-port, tls-key-file]
  - [TLS_DIRECTIVE_MISSING, tls-port, tls-ca-cert-file, tls-ca-cert-dir]
