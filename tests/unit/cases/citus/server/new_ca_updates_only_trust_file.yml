# The certificate is kept: nodes trust both CAs during the rotation.
have: {tls: {is_bundle_current: false}, files: {/etc/ssl/cistern-citus/ca.crt: {text: old}}}
steps:
  - [FILE_WRITE, /etc/ssl/cistern-citus/ca.crt]
  - [CITUS_RELOAD_CONFIG, 15/citus]
