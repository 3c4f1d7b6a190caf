# Each error is reported once, for the layer with the highest precedence.
hosts:
  a:
    says:
      redis_config: {tls-port: 6380, tls-cert-file: /c, tls-ca-cert-file: /a}
      redis_group_config: {tls-port: 6381}
      redis_host_config: {rename-command: null, hz: 0}
errors:
  - [VAR_OUT_OF_RANGE, hz, redis_host_config, [1, 500, 0], '[a]']
  - [TLS_DIRECTIVE_MISSING, tls-port, redis_group_config, tls-key-file, '[a]']
