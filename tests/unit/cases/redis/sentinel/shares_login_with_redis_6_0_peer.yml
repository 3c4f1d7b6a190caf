state: {peers: [{name: old, has_acl: false, accepts: false, uses: false}]}
steps:
  - SENTINEL_SHARE_LOGIN
  - [SENTINEL_SET_CONFIG, [sentinel-user, cistern-admin, '""'], [sentinel-pass, (hidden), (hidden)]]
phases: [change, rotate]
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, old, redis_sentinel_password]
