# no certificate is due: both are trusted while the nodes change over
have: {tls: {trusts: false}, files: {/etc/ssl/cistern-citus/ca.crt: {text: old}}}
steps:
  - [FILE_WRITE, /etc/ssl/cistern-citus/ca.crt]
  - [CITUS_RELOAD_CONFIG, 15/citus]
