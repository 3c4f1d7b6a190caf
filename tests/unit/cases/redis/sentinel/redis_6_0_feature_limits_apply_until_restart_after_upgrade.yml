# The running version counts, not the installed one.
want: {users: [{name: cistern-exporter}]}
have:
  version: 7.0.15
  running_version: 6.0.16
  own: {sentinel-pass: ''}
  settings: {bind: [10.0.0.1, 127.0.0.1]}
steps:
  - [UNIT_RESTART, redis-sentinel.service, [version, 6.0.16, 7.0.15]]
phases: [restart]
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
  - [SENTINEL_ACL_UNSUPPORTED, 6.0.16, cistern-exporter]
