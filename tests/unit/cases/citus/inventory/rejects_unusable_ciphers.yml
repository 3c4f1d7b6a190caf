hosts: {c: {says: {citus_config: {ssl_ciphers: ECDHE+AESGCM}, citus_host_config: {ssl_ciphers: strong}}}}
errors:
  - [TLS_CIPHERS_UNUSABLE, ssl_ciphers, citus_host_config, '[c]']
