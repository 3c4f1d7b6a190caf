# The server still uses the previous files, including the certificates.
have: {needs_reload: true}
steps:
  - [CITUS_RELOAD_CONFIG, 15/citus]
