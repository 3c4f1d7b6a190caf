# the server has read what was there before, certificates too
have: {unread: true}
steps:
  - [CITUS_RELOAD_CONFIG, 15/citus]
